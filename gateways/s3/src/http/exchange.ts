import type { IncomingMessage, ServerResponse } from 'node:http';
import { type Clock, PeriodicTask, type Timer } from '@rfs/base/env';
import { S3Error } from '../errors/index.js';
import { XML_DECLARATION } from './render-xml.js';

export type Headers = Record<string, string | number>;

/** A response. It has at most one of `xml` and `pieces`. */
export interface Reply {
  /** 200 by default. */
  readonly status?: number;
  readonly headers?: Headers;
  readonly xml?: string;
  /** Each piece is valid until the next one is requested. */
  readonly pieces?: AsyncIterable<Uint8Array> | undefined;
}

/** The time budget for waiting on a client. Each KiB transferred restores one second, up to this maximum. */
const IDLE_TIMEOUT_MS = 60_000;
const MS_PER_BYTE = 1000 / 1024;
/** The keep-alive interval during long operations. Clients time out after 30 to 60 s without a byte. */
const KEEP_ALIVE_MS = 10_000;

/** The bytes of one request and its response, with backpressure and timeouts. */
export class HttpExchange {
  receivedBytes = 0;
  sentBytes = 0;
  private readonly request: IncomingMessage;
  private readonly response: ServerResponse;
  private readonly clock: Clock;
  private timeLeftMs = IDLE_TIMEOUT_MS;
  private keepAlives: PeriodicTask | undefined;
  private wake: (() => void) | undefined;

  constructor(request: IncomingMessage, response: ServerResponse, clock: Clock) {
    this.request = request;
    this.response = response;
    this.clock = clock;
    response.once('close', () => this.wake?.());
  }

  get scheme(): 'http' | 'https' {
    return 'encrypted' in this.request.socket ? 'https' : 'http';
  }

  /** True if the client has disconnected. */
  get isAbandoned(): boolean {
    return this.response.destroyed || this.request.socket.destroyed;
  }

  /**
   * The body as it arrives. A client that sent `Expect: 100-continue` now gets status 100. Throws RequestTimeout and
   * IncompleteBody.
   */
  async *body(): AsyncGenerator<Buffer, void> {
    const { request } = this;
    if (request.headers.expect !== undefined) this.response.writeContinue();
    const wake = (): void => this.wake?.();
    request.on('readable', wake).on('close', wake);
    try {
      for (;;) {
        const piece: Buffer | null = request.read();
        if (piece !== null) {
          this.receivedBytes += piece.length;
          this.credit(piece.length);
          yield piece;
        } else if (request.complete && (request.readableEnded || !request.destroyed)) return;
        else await this.waitForClient();
      }
    } finally {
      request.off('readable', wake).off('close', wake);
    }
  }

  /**
   * From now on, a long operation responds with status 200 and white space, as S3 does. An error is then reported in
   * the body.
   */
  keepAlive(): void {
    this.keepAlives ??= new PeriodicTask(this.clock, KEEP_ALIVE_MS, () => {
      if (this.response.headersSent) this.response.write(' ');
      else this.response.writeHead(200, { 'content-type': 'application/xml' }).write(XML_DECLARATION);
    }).start();
  }

  /** Sends a response. If it throws, it may be called again with the error: a body that has begun is then cut off. */
  async send({ status = 200, headers = {}, xml, pieces }: Reply): Promise<void> {
    const { response } = this;
    this.keepAlives?.stop();
    if (response.headersSent) {
      if (this.keepAlives === undefined) response.destroy();
      else response.end(xml);
    } else if (pieces !== undefined) await this.stream(status, headers, pieces);
    else if (xml === undefined) {
      const isEmpty = status === 200 && headers['content-length'] === undefined;
      response.writeHead(status, isEmpty ? { ...headers, 'content-length': 0 } : headers).end();
    } else {
      const bytes = Buffer.from(XML_DECLARATION + xml);
      response.writeHead(status, { ...headers, 'content-type': 'application/xml', 'content-length': bytes.length });
      response.end(bytes);
    }
  }

  /** Sends the headers only after the first piece is read, so that an unreadable file gets a proper error response. */
  private async stream(status: number, headers: Headers, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const { response } = this;
    for await (const piece of pieces) {
      if (!response.headersSent) response.writeHead(status, headers);
      let isWritten = false;
      response.write(piece, (error) => {
        isWritten = !error;
        this.wake?.();
      });
      while (!isWritten) await this.waitForClient();
      this.sentBytes += piece.length;
      this.credit(piece.length);
    }
    if (!response.headersSent) response.writeHead(status, headers);
    response.end();
  }

  private credit(bytes: number): void {
    this.timeLeftMs = Math.min(IDLE_TIMEOUT_MS, this.timeLeftMs + bytes * MS_PER_BYTE);
  }

  private async waitForClient(): Promise<void> {
    if (this.isAbandoned) throw new S3Error('IncompleteBody', 'The connection was closed.');
    if (this.timeLeftMs <= 0) throw new S3Error('RequestTimeout', 'The request body was not received in time.');
    const startMs = this.clock.monotonicMs();
    let timer: Timer | undefined;
    await new Promise<void>((resolve) => {
      this.wake = resolve;
      timer = this.clock.setTimer(this.timeLeftMs, resolve);
    });
    timer?.cancel();
    this.timeLeftMs -= this.clock.monotonicMs() - startMs;
  }
}
