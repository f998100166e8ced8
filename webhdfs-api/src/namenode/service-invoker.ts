import type { Random } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import type { HttpLogin } from '@rfs/protocol/http';
import {
  type CallContext,
  type ClientMethod,
  type ClientService,
  MAX_HTTP_HEAD_BYTES,
  type ReplySink,
  type RequestOf,
  type ResponseOf,
} from '@rfs/protocol/service';

/** The user and the client of a request. */
export interface RequestCaller {
  readonly login: HttpLogin;
  readonly stateId: number;
  /** Undefined when the request is not traced. */
  readonly span: Span | undefined;
  /** The newest state id of all responses to this request's calls; NO_STATE_ID before the first response. */
  seenStateId: number;
  /** True once the client has disconnected. */
  readonly isAbandoned: () => boolean;
}

const CLIENT_ID_BYTES = 16;
const MAX_CALL_ID = 2 ** 31 - 1;

/** Makes the calls to the service. Each call gets an id, so that a forwarded change can safely be repeated. */
export class ClientServiceInvoker {
  private readonly service: ClientService;
  private readonly random: Random;
  private readonly clientId: Uint8Array;
  private callId = 0;

  constructor(service: ClientService, random: Random) {
    this.service = service;
    this.random = random;
    this.clientId = random.bytes(CLIENT_ID_BYTES);
  }

  call<M extends ClientMethod>(
    caller: RequestCaller,
    method: M,
    request: RequestOf<M>,
  ): Promise<ResponseOf<M> | Failure> {
    this.callId = this.callId === MAX_CALL_ID ? 1 : this.callId + 1;
    const context: CallContext = {
      ...caller.login.identity,
      clientId: this.clientId,
      callId: this.callId,
      retryCount: 0,
      callerContext: undefined,
      protocol: 'webhdfs',
      // Later calls of the same request must not be served from an older state.
      stateId: Math.max(caller.stateId, caller.seenStateId),
      requestBytes: MAX_HTTP_HEAD_BYTES,
      span: caller.span,
    };
    return new Promise((resolve) => {
      const sink: ReplySink<ResponseOf<M>> = {
        isAbandoned: caller.isAbandoned,
        reply: (response, stateId = this.service.stateId) => {
          caller.seenStateId = Math.max(caller.seenStateId, stateId);
          resolve(response);
        },
        fail: (refusal, stateId = this.service.stateId) => {
          caller.seenStateId = Math.max(caller.seenStateId, stateId);
          resolve(refusal);
        },
      };
      this.service.call(method, request, context, sink);
    });
  }

  /** Creates a client name in HDFS's format (DFSClient). */
  clientName(): string {
    return `DFSClient_${this.random.uint32()}_${this.random.uint32()}`;
  }
}
