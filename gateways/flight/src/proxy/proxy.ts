import type { ClientHttp2Stream, IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { status as GrpcStatus } from '@grpc/grpc-js';
import type { Timer } from '@rfs/base/env';
import type { Logger } from '@rfs/base/log';
import { destroyOnDeadPeer } from '@rfs/base/network';
import { type CallAuthenticator, type CallerAuthSettings, callerOf } from '../authentication/index.js';
import { FlightRefusal, invalidRequestRefusal, toGrpcStatus } from '../errors.js';
import { ProxyHttp2Server } from './http2-server.js';
import { MessagePrefixScanner } from './message-prefix-scanner.js';
import { MAX_MESSAGE_BYTES, methodKindOf } from './methods.js';
import { beginResponse, endResponse, statusTrailers } from './response.js';
import { type QueuedRequest, WorkerPool } from './worker-pool.js';
import { OUT_OF_MEMORY_SIGNAL, WORKER_RSS_TRAILER, type WorkerOptions, WorkerProcess } from './worker-process.js';

export interface FlightProxyOptions extends WorkerOptions {
  readonly workerCount: number;
  /** A request is aborted after this time without any transferred bytes. */
  readonly timeoutMs: number;
  readonly callers: CallerAuthSettings;
  /** Undefined in an insecure cluster. */
  readonly identify: CallAuthenticator | undefined;
  readonly log: Logger;
}

/** The headers of a client that a worker needs. */
const FORWARDED = [':path', 'authorization', 'user.name', 'doas', 'delegation'];
/**
 * The statuses after which a worker is reused. After any other, a decoder may have panicked and corrupted its memory.
 */
const HARMLESS: readonly number[] = [GrpcStatus.OK, GrpcStatus.NOT_FOUND, GrpcStatus.PERMISSION_DENIED];

/**
 * Accepts Flight calls, and has each one served by a worker process of its own. It decodes nothing itself. So whatever
 * a request or a file does to a decoder (a panic, a loop, too much memory) fails only this request. For the same
 * reason it relays the bytes of HTTP/2 streams: a gRPC server would hold whole messages in this shared process.
 */
export class FlightProxy {
  private readonly pool: WorkerPool<WorkerProcess>;
  private readonly server: ProxyHttp2Server;

  constructor(options: FlightProxyOptions) {
    this.pool = new WorkerPool(options.workerCount, () => new WorkerProcess(options), options.clock);
    this.server = new ProxyHttp2Server(async (stream, given, address) => {
      try {
        const headers =
          options.identify === undefined ? given : await options.identify(given, address, () => !stream.closed);
        if (stream.closed || stream.destroyed) return;
        const { user, realUser } = callerOf(headers, options.callers);
        // The worker's gRPC library would log such a header, and serve the call without it.
        const invalid = FORWARDED.find((name) => /[^ -~]/.test(String(headers[name])));
        if (invalid !== undefined) throw invalidRequestRefusal(`The header ${invalid} must be printable ASCII`);
        if (methodKindOf(headers[':path']) === undefined) {
          throw new FlightRefusal(
            GrpcStatus.UNIMPLEMENTED,
            `The server does not implement the method ${headers[':path']}`,
          );
        }
        if (!this.server.logIn(stream, realUser ?? user)) return;
        this.pool.enqueue(new ProxiedCall(options, this.pool, realUser ?? user, stream, headers));
      } catch (error) {
        const { code, details } = toGrpcStatus(error);
        endResponse(stream, statusTrailers(code, details));
      }
    }, options.clock);
  }

  /** Serves a connection that another process has accepted. */
  accept(socket: Socket): void {
    this.server.accept(destroyOnDeadPeer(socket));
  }

  close(): void {
    this.pool.close();
    this.server.close();
  }
}

/** One call, from its arrival to its status. */
class ProxiedCall implements QueuedRequest<WorkerProcess> {
  readonly user: string;
  private readonly options: FlightProxyOptions;
  private readonly pool: WorkerPool<WorkerProcess>;
  private readonly client: ServerHttp2Stream;
  private readonly headers: IncomingHttpHeaders;
  private running: { readonly worker: WorkerProcess; readonly stream: ClientHttp2Stream } | undefined;
  private timer: Timer;
  private progressMs: number;
  private hasEnded = false;

  constructor(
    options: FlightProxyOptions,
    pool: WorkerPool<WorkerProcess>,
    user: string,
    client: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
  ) {
    this.user = user;
    this.options = options;
    this.pool = pool;
    this.client = client;
    this.headers = headers;
    this.progressMs = options.clock.monotonicMs();
    this.timer = options.clock.setTimer(options.timeoutMs, () => this.checkProgress());
    client.once('close', () => this.fail(GrpcStatus.CANCELLED, 'The client has disconnected'));
  }

  run(worker: WorkerProcess): void {
    const { client, headers } = this;
    const forwarded = Object.entries(headers).filter(([name]) => FORWARDED.includes(name));
    const stream = worker.session.request({
      ...Object.fromEntries(forwarded),
      ':method': 'POST',
      'content-type': 'application/grpc',
    });
    this.running = { worker, stream };
    const onProgress = (): void => {
      this.progressMs = this.options.clock.monotonicMs();
    };
    onProgress();
    let trailers: IncomingHttpHeaders | undefined;
    stream.on('response', ({ ':status': _, ...response }) => {
      // A response without messages has its status in the headers.
      if ('grpc-status' in response) trailers = response;
      else beginResponse(client, response);
    });
    stream.on('trailers', (all) => {
      trailers = all;
    });
    // If the stream ends without trailers, the worker has died. The worker's exit reports the cause.
    stream.on('error', () => undefined);
    const onEnd = (): void => (trailers === undefined ? this.reportDeath(worker) : this.complete(trailers));
    stream.once('end', onEnd).once('close', () => stream.readableEnded || onEnd());
    stream.on('data', onProgress).pipe(client, { end: false });
    // A cancelled or truncated upload must not look complete.
    const scanner = new MessagePrefixScanner();
    const isUpload = methodKindOf(headers[':path']) === 'upload';
    client.on('data', (chunk: Buffer) => {
      scanner.advance(chunk);
      if (scanner.hasCompressedMessage) this.fail(GrpcStatus.UNIMPLEMENTED, 'Compressed messages are not supported');
      if ((isUpload ? (scanner.firstBytes ?? 0) : scanner.longestBytes) > MAX_MESSAGE_BYTES)
        this.fail(GrpcStatus.RESOURCE_EXHAUSTED, `Only a record batch may have more than ${MAX_MESSAGE_BYTES} bytes`);
      if (isUpload) onProgress();
    });
    client.pipe(stream, { end: false });
    const onSent = (): void => {
      if (client.aborted || client.closed) return;
      if (scanner.isWithinMessage) this.fail(GrpcStatus.INVALID_ARGUMENT, 'The request ends within a message');
      else stream.end();
    };
    // A call without messages may have ended while it waited.
    if (client.readableEnded) onSent();
    else client.once('end', onSent);
  }

  refuse(reason: string): void {
    this.fail(GrpcStatus.UNAVAILABLE, `${reason}. Try again later`);
  }

  private complete({ [WORKER_RSS_TRAILER]: rss = '0', ...trailers }: IncomingHttpHeaders): void {
    // WebAssembly never releases memory. A worker that has grown is not reused, so that the next request has enough
    // room.
    const isSmall = Number(rss) < this.options.maxMemoryBytes / 3;
    this.finish(trailers, isSmall && HARMLESS.includes(Number(trailers['grpc-status'])));
  }

  private reportDeath(worker: WorkerProcess): void {
    const { maxMemoryBytes, log } = this.options;
    if (this.hasEnded) return;
    worker.stop();
    void worker.ended.then((cause) => {
      log.warn('a Flight worker has died', { cause, user: this.user, method: this.headers[':path'] });
      if (cause !== OUT_OF_MEMORY_SIGNAL) return this.fail(GrpcStatus.INTERNAL, `The worker has died (${cause})`);
      const advice = 'Read fewer columns, write smaller row groups, or raise rfs.flight.worker.memory';
      this.fail(
        GrpcStatus.RESOURCE_EXHAUSTED,
        `The request needs more than ${Math.floor(maxMemoryBytes / 2 ** 20)} MB of memory. ${advice}`,
      );
    });
  }

  private checkProgress(): void {
    const { clock, timeoutMs } = this.options;
    const leftMs = this.progressMs + timeoutMs - clock.monotonicMs();
    const limit = `${timeoutMs / 1000} s (rfs.flight.timeout)`;
    if (leftMs > 0) this.timer = clock.setTimer(leftMs, () => this.checkProgress());
    else if (this.running === undefined) this.refuse(`No Flight worker was free for ${limit}`);
    else this.fail(GrpcStatus.DEADLINE_EXCEEDED, `The request has made no progress for ${limit}`);
  }

  private fail(code: GrpcStatus, details: string): void {
    this.finish(statusTrailers(code, details), false);
  }

  private finish(trailers: OutgoingHttpHeaders, isReusable: boolean): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.timer.cancel();
    this.pool.withdraw(this);
    if (this.running !== undefined) {
      const { worker, stream } = this.running;
      this.client.unpipe(stream);
      stream.unpipe(this.client);
      if (isReusable) stream.close();
      this.pool.release(worker, isReusable);
    }
    endResponse(this.client, trailers);
  }
}
