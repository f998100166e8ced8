import { type Backoff, backoffDelayMs } from '@rfs/base/failure';
import type { ReachabilityLog } from '@rfs/base/network';
import { failure, type HdfsFailure } from '../../exceptions/index.js';
import { NO_STATE_ID } from '../../service/index.js';
import type { MessageOf, Protocol, RpcMethodSet } from '../protocol.js';
import { RpcClient } from './client.js';
import type { CallOptions, RpcCallback, RpcCaller, RpcClientOptions } from './options.js';

export interface ReconnectingRpcClientOptions extends RpcClientOptions {
  /** Gets the result of each attempt to connect. */
  readonly reachability?: ReachabilityLog;
}

const DEFAULT_BACKOFF: Backoff = { firstMs: 100, maxMs: 10_000 };

/**
 * Makes calls to one server that may stop and start again. It connects when a call needs it, and other calls wait for
 * the same connection. After a failed attempt, calls fail at once with ConnectException until the backoff has elapsed.
 * It never repeats a call, because only the caller knows whether that is safe.
 */
export class ReconnectingRpcClient implements RpcCaller {
  private readonly options: ReconnectingRpcClientOptions;
  private readonly backoff: Backoff;
  private client: RpcClient | null = null;
  private waiting: ((client: RpcClient | HdfsFailure) => void)[] | null = null;
  private failures = 0;
  private notBeforeMs = Number.NEGATIVE_INFINITY;
  private lastFailure: HdfsFailure | null = null;
  private closed = false;

  constructor(options: ReconnectingRpcClientOptions, backoff: Backoff = DEFAULT_BACKOFF) {
    this.options = options;
    this.backoff = backoff;
  }

  /** host:port */
  get name(): string {
    return `${this.options.host}:${this.options.port}`;
  }

  /** True while it is connected. */
  get connected(): boolean {
    return this.client?.open === true;
  }

  /** The numeric local address, once connected. */
  get localAddress(): string | undefined {
    return this.client?.localAddress;
  }

  call<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    name: Name,
    request: MessageOf<Methods[Name]['request']>,
    done: RpcCallback<MessageOf<Methods[Name]['response']>>,
    options?: CallOptions,
  ): void {
    if (this.client?.open) {
      this.client.call(protocol, name, request, done, options);
      return;
    }
    this.connect((client) => {
      if (client instanceof RpcClient) client.call(protocol, name, request, done, options);
      else done(client, NO_STATE_ID);
    });
  }

  /** Closes the connection. All later calls fail. */
  close(): void {
    this.closed = true;
    this.client?.close();
    this.client = null;
  }

  private connect(then: (client: RpcClient | HdfsFailure) => void): void {
    if (this.closed) {
      then(failure('ConnectException', `${this.name}: this client is closed`));
      return;
    }
    if (this.waiting !== null) {
      this.waiting.push(then);
      return;
    }
    if (this.lastFailure !== null && this.options.clock.monotonicMs() < this.notBeforeMs) {
      then(this.lastFailure);
      return;
    }
    this.waiting = [then];
    RpcClient.connect(this.options, (result) => this.attempted(result));
  }

  private attempted(result: RpcClient | HdfsFailure): void {
    const waiting = this.waiting ?? [];
    this.waiting = null;
    if (result instanceof RpcClient) {
      this.client = result;
      this.failures = 0;
      this.lastFailure = null;
      this.options.reachability?.reached();
      if (this.closed) result.close();
    } else {
      this.notBeforeMs = this.options.clock.monotonicMs() + backoffDelayMs(this.backoff, ++this.failures);
      this.lastFailure = result;
      if (!this.closed) this.options.reachability?.failed(result.message);
    }
    for (const then of waiting) then(result);
  }
}

/** Makes a call and returns a promise. For code that is not on a hot path. */
export function callAsync<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
  caller: RpcCaller,
  protocol: Protocol<Methods>,
  name: Name,
  request: MessageOf<Methods[Name]['request']>,
  options?: CallOptions,
): Promise<MessageOf<Methods[Name]['response']> | HdfsFailure> {
  return new Promise((resolve) => caller.call(protocol, name, request, resolve, options));
}
