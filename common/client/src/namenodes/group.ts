import type { Address } from '@rfs/base/config';
import { type Clock, pause, type Random } from '@rfs/base/env';
import { type Backoff, backoffDelayMs, isFailure, orThrow } from '@rfs/base/failure';
import type { Network } from '@rfs/base/network';
import { type Span, SpanKind, type Tracer } from '@rfs/base/tracing';
import {
  causesFailover,
  exceptionSpecOf,
  failure,
  type HdfsFailure,
  hasSubcode,
  parseRetriableCause,
} from '@rfs/protocol/exceptions';
import {
  type CallOptions,
  type Credentials,
  protocols,
  ReconnectingRpcClient,
  RpcClientIdentity,
} from '@rfs/protocol/rpc';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import type { ClientSettings } from '../settings/index.js';
import { createNamenodeLivenessProbe } from './liveness-probe.js';

/**
 * The calls that a namenode serves regardless of the state that the client has seen (@ReadOnly without isCoordinated,
 * HDFS-12943).
 */
const UNCOORDINATED: ReadonlySet<ClientMethod> = new Set<ClientMethod>([
  'getDatanodeReport',
  'getDatanodeStorageReport',
  'getECTopologyResultForPolicies',
  'getFsECBlockGroupStats',
  'getFsReplicatedBlockStats',
  'getFsStats',
  'getHAServiceState',
  'getSlowDatanodeReport',
]);

export interface NamenodeGroupOptions {
  readonly addresses: readonly Address[];
  /** The name of the group in messages: the nameservice, or host:port. */
  readonly name: string;
  readonly user: string;
  readonly realUser?: string | undefined;
  readonly credentials?: Credentials | undefined;
  readonly settings: ClientSettings;
  readonly linearizableReads?: boolean | undefined;
  /** The connections do not keep the process alive. */
  readonly unref?: boolean | undefined;
  /** The source address of the connections. By default the system chooses. */
  readonly callFrom?: string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  /** By default that of this machine. */
  readonly network?: Network | undefined;
  /** Undefined when traces are off. */
  readonly tracer?: Tracer | undefined;
  /** Called once when a call has waited for the namenodes for longer than a failover takes. */
  readonly onLongWait?: (() => void) | undefined;
}

/** The response to a call of ClientProtocol. */
export type ClientProtocolResponse<M extends ClientMethod> = ResponseOf<M>;

/**
 * Makes calls to the namenodes of a file system. Any of them may respond. After `signal` has aborted, a request is
 * neither sent nor retried, and the call fails with InterruptedIOException. If the request is already in flight, the
 * call still gets the response, so that the caller can release what it has acquired.
 */
export interface NamenodeCalls {
  /** Makes a call. Throws if it fails. */
  call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    signal?: AbortSignal,
  ): Promise<ClientProtocolResponse<M>>;
  /** Makes a call. If the file system refuses it, returns the failure. */
  attempt<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    signal?: AbortSignal,
  ): Promise<ClientProtocolResponse<M> | HdfsFailure>;
}

/** The calls of `namenodes`, each of which `signal` cancels, in addition to its own signal. */
export function withAbortSignal(namenodes: NamenodeCalls, signal: AbortSignal): NamenodeCalls {
  const either = (own: AbortSignal | undefined) => (own === undefined ? signal : AbortSignal.any([signal, own]));
  return {
    call: (method, request, own) => namenodes.call(method, request, either(own)),
    attempt: (method, request, own) => namenodes.attempt(method, request, either(own)),
  };
}

/** The backoff after a RetriableException, and the total time allowed for these retries. */
const RETRIABLE_BACKOFF: Backoff = { firstMs: 100, maxMs: 1600 };
const RETRIABLE_TIMEOUT_MS = 8000;
/** The same for an open file. It exceeds the ten retries of Hadoop's client, which take about 90 s. */
const OPEN_FILE_RETRIABLE_TIMEOUT_MS = 120_000;

/** A failover takes less time than this. */
const LONG_WAIT_MS = 4000;

/**
 * The namenodes of one file system, used like a single one. A call goes to the namenode that responded last. If that
 * namenode is in standby, unreachable or hung, the call fails over to the others: first to each without a delay, then
 * with exponential backoff (RetryPolicies.FailoverOnNetworkExceptionRetry). Each retry has the same call id and a retry
 * count, so if a change was applied but its response was lost, the response comes from the retry cache.
 */
export class NamenodeGroup implements NamenodeCalls {
  readonly name: string;
  /**
   * The calls of an output stream. Their failure loses the stream, so they are retried for as long as Hadoop's client
   * retries, which outlasts a restart of all namenodes and the safe mode after it.
   */
  readonly forOpenFile: NamenodeCalls = {
    call: async (method, request, signal) => orThrow(await this.attempt(method, request, signal, true)),
    attempt: (method, request, signal) => this.attempt(method, request, signal, true),
  };
  private readonly options: NamenodeGroupOptions;
  private readonly clients: readonly ReconnectingRpcClient[];
  private readonly identity: RpcClientIdentity;
  private current = 0;
  private closed = false;
  private onLongWait: (() => void) | undefined;

  constructor(options: NamenodeGroupOptions) {
    const { addresses, user, realUser, settings, callFrom, clock, random } = options;
    this.name = options.name;
    this.options = options;
    this.onLongWait = options.onLongWait;
    this.identity = new RpcClientIdentity(random, !options.linearizableReads);
    // With a single namenode, the client waits even if it hangs, like Hadoop's client. With several, the client fails
    // over sooner from a machine that accepts no connection than from a namenode that may only be slow.
    const others = addresses.length > 1;
    const { silenceMs } = settings;
    const watching = (index: number) =>
      createNamenodeLivenessProbe(
        clock,
        2 * silenceMs,
        () => this.clients.filter((_, other) => other !== index),
        (leader) => {
          this.current = this.clients.indexOf(leader);
        },
      );
    this.clients = addresses.map(
      ({ host, port }, index) =>
        new ReconnectingRpcClient(
          {
            host,
            port,
            bindAddress: callFrom,
            user,
            realUser,
            credentials: options.credentials,
            protocol: protocols.client,
            identity: this.identity,
            clock,
            network: options.network,
            connectTimeoutMs: others ? Math.min(settings.connectTimeoutMs, silenceMs) : settings.connectTimeoutMs,
            callTimeoutMs: settings.callTimeoutMs,
            pingMs: settings.pingMs,
            livenessProbe: others ? watching(index) : undefined,
            maxFrameBytes: settings.maxResponseBytes,
            unref: options.unref,
          },
          // This class does the backoff, so the connection has none of its own.
          { firstMs: 0, maxMs: 0 },
        ),
    );
  }

  async call<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    signal?: AbortSignal,
  ): Promise<ClientProtocolResponse<M>> {
    return orThrow(await this.attempt(method, request, signal));
  }

  attempt<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    signal?: AbortSignal,
    isForOpenFile = false,
  ): Promise<ClientProtocolResponse<M> | HdfsFailure> {
    const span = this.options.tracer?.active?.child(method, SpanKind.CLIENT);
    const repeated = this.repeat(method, request, signal, isForOpenFile, span);
    const result = span === undefined ? repeated : this.traced(span, repeated);
    return this.onLongWait === undefined ? result : this.watched(result);
  }

  private async watched<T>(result: Promise<T>): Promise<T> {
    const timer = this.options.clock.setTimer(LONG_WAIT_MS, () => {
      this.onLongWait?.();
      this.onLongWait = undefined;
    });
    try {
      return await result;
    } finally {
      timer.cancel();
    }
  }

  private async traced<T>(span: Span, call: Promise<T | HdfsFailure>): Promise<T | HdfsFailure> {
    const result = await call;
    span.end(isRefusal(result) ? result.code : undefined);
    return result;
  }

  private async repeat<M extends ClientMethod>(
    method: M,
    request: RequestOf<M>,
    signal: AbortSignal | undefined,
    isForOpenFile: boolean,
    span: Span | undefined,
  ): Promise<ClientProtocolResponse<M> | HdfsFailure> {
    const callId = this.identity.nextCallId();
    let startedMs = this.options.clock.monotonicMs();
    const isStateless = UNCOORDINATED.has(method);
    let moves = 0;
    for (let retryCount = 0; ; retryCount++) {
      if (signal?.aborted) return failure('InterruptedIOException', `${this.name}: ${method} was cancelled`);
      const requested = this.current;
      const result = await this.once(requested, method, request, { callId, retryCount, isStateless, span, signal });
      if (!isRefusal(result) || this.closed) return result;
      const { retry } = exceptionSpecOf(result.code);
      let pauseMs: number | undefined;
      if (retry === 'again') pauseMs = this.retriablePause(retryCount, startedMs, isForOpenFile);
      else if (causesFailover(result.code)) pauseMs = this.movePause(requested, ++moves, result, isForOpenFile);
      else return result;
      if (pauseMs === undefined) return retry === 'again' ? (parseRetriableCause(result) ?? result) : result;
      if (pauseMs > 0) await pause(this.options.clock, pauseMs, signal);
      // The outage does not use up the time for the safe mode that follows it.
      if (retry !== 'again' && isForOpenFile) startedMs = this.options.clock.monotonicMs();
    }
  }

  /** The local address of the connection to the namenode; undefined before the first call. */
  get localAddress(): string | undefined {
    return this.clients[this.current]?.localAddress;
  }

  /** The highest state id of all responses; NO_STATE_ID before the first response. */
  get stateId(): number {
    return this.identity.stateId;
  }

  /** Records a state id that the user has seen elsewhere. Later responses must be from this state or a newer one. */
  observeStateId(stateId: number): void {
    this.identity.observeStateId(stateId);
  }

  close(): void {
    this.closed = true;
    for (const client of this.clients) client.close();
  }

  private once<M extends ClientMethod>(
    index: number,
    method: M,
    request: RequestOf<M>,
    options: CallOptions,
  ): Promise<ClientProtocolResponse<M> | HdfsFailure> {
    if (this.closed) return Promise.resolve(failure('IOException', `the client of ${this.name} is closed`));
    const client = this.clients[index]!;
    return new Promise((resolve) => {
      // `ClientMethod` and the protocol have the same names and messages, but the compiler cannot prove that.
      const done = resolve as (result: unknown) => void;
      client.call(protocols.client, method, request as never, done, options);
    });
  }

  /**
   * Switches to another namenode after a refusal. Returns the pause before the next attempt, or undefined when there
   * should be no more attempts.
   */
  private movePause(
    requested: number,
    moves: number,
    refusal: HdfsFailure,
    isForOpenFile: boolean,
  ): number | undefined {
    const { settings } = this.options;
    const count = this.clients.length;
    if (count === 1) {
      if (moves === 1 && hasSubcode(refusal, 'SLOW_FOLLOWER')) return 0;
      // A single namenode in standby will stay in standby. But one that cannot be reached may still be starting.
      const isLost = refusal.code !== 'StandbyException' && refusal.code !== 'ObserverRetryOnActiveException';
      const tries = refusal.code === 'UnknownHostException' ? 0 : settings.connectRetries;
      if (!isLost || moves > tries) return undefined;
      return isForOpenFile
        ? settings.connectRetryMs
        : backoffDelayMs({ firstMs: 50, maxMs: settings.connectRetryMs }, moves);
    }
    // Hadoop's client pauses after each attempt, and this one after each round.
    if (moves > Math.max(settings.failoverAttempts * (isForOpenFile ? count : 1), count)) return undefined;
    // Another call may already have switched.
    if (this.current === requested) this.current = (requested + 1) % count;
    if (moves % count !== 0) return 0;
    const backoff = { firstMs: settings.failoverSleepBaseMs, maxMs: settings.failoverSleepMaximumMs };
    return this.spread(backoffDelayMs(backoff, moves / count));
  }

  private retriablePause(retryCount: number, startedMs: number, isForOpenFile: boolean): number | undefined {
    const pauseMs = this.spread(backoffDelayMs(RETRIABLE_BACKOFF, retryCount + 1));
    const passedMs = this.options.clock.monotonicMs() - startedMs;
    const timeoutMs = isForOpenFile ? OPEN_FILE_RETRIABLE_TIMEOUT_MS : RETRIABLE_TIMEOUT_MS;
    return passedMs + pauseMs > timeoutMs ? undefined : pauseMs;
  }

  /** Adds jitter: a random time between 0.5 and 1.5 times `ms`, so that clients do not all retry at once. */
  private spread(ms: number): number {
    return ms / 2 + this.options.random.below(Math.max(1, Math.round(ms)));
  }
}

/** A failure from a namenode, or from the connection to it. Its code is always in the exception table. */
function isRefusal<T>(result: T | HdfsFailure): result is HdfsFailure {
  return isFailure(result);
}
