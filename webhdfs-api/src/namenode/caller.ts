import type { IncomingMessage } from 'node:http';
import { plainAddress } from '@rfs/base/address';
import type { Random } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Span } from '@rfs/base/tracing';
import { failure } from '@rfs/protocol/exceptions';
import {
  type CallContext,
  type ClientMethod,
  type ClientService,
  NO_STATE_ID,
  type ReplySink,
  type RequestOf,
  type ResponseOf,
} from '@rfs/protocol/service';
import { type Given, stateIdOf } from '../http/index.js';
import { parameters } from '../parameters/index.js';
import type { NamenodeWebOptions } from './options.js';

/** The user and the client of a request. */
export interface Caller {
  readonly user: string;
  readonly realUser: string | undefined;
  /** The client's own address, even if the request came through a trusted proxy. */
  readonly address: string;
  readonly stateId: number;
  /** Undefined when the request is not traced. */
  readonly span: Span | undefined;
  /** The newest state id of all answers to this request's calls; NO_STATE_ID before the first answer. */
  seenStateId: number;
}

const CLIENT_ID_BYTES = 16;
const MAX_CALL_ID = 2 ** 31 - 1;

/** Makes the calls to the service. Each call gets an id, so that a forwarded change can safely be repeated. */
export class Calls {
  private readonly service: ClientService;
  private readonly random: Random;
  private readonly clientId: Uint8Array;
  private callId = 0;

  constructor(service: ClientService, random: Random) {
    this.service = service;
    this.random = random;
    this.clientId = random.bytes(CLIENT_ID_BYTES);
  }

  ask<M extends ClientMethod>(caller: Caller, method: M, request: RequestOf<M>): Promise<ResponseOf<M> | Failure> {
    this.callId = this.callId === MAX_CALL_ID ? 1 : this.callId + 1;
    const context: CallContext = {
      user: caller.user,
      realUser: caller.realUser,
      authMethod: 'SIMPLE',
      clientId: this.clientId,
      callId: this.callId,
      retryCount: 0,
      clientAddress: caller.address,
      callerContext: undefined,
      protocol: 'webhdfs',
      // Later calls of the same request must not be answered from an older state.
      stateId: Math.max(caller.stateId, caller.seenStateId),
      span: caller.span,
    };
    return new Promise((resolve) => {
      const sink: ReplySink<ResponseOf<M>> = {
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

/**
 * The user of a request, without checking whether they may act for others (JspHelper.getUGI without security). It comes
 * from user.name or is the static user, and doas may name another one.
 */
export function callerOf(
  request: IncomingMessage,
  given: Given,
  options: NamenodeWebOptions,
  span: Span | undefined,
): Caller {
  const address = clientAddress(request, options);
  const name = given.get(parameters.user.name)?.[0] || options.staticUser;
  const doAs = given.get(parameters.doAs.name)?.[0] || name;
  const stateId = stateIdOf(request);
  const realUser = doAs === name ? undefined : name;
  return { user: doAs, realUser, address, stateId, span, seenStateId: NO_STATE_ID };
}

/** The refusal when the caller may not act for another user. Without rules, nobody may (hadoop.proxyuser.*). */
export function refusalOf(
  { user, realUser, address }: Caller,
  options: NamenodeWebOptions,
): Promise<Failure | undefined> {
  return new Promise((resolve) => {
    if (realUser === undefined) resolve(undefined);
    else if (options.authorize !== undefined) options.authorize(user, realUser, address, resolve);
    else resolve(failure('AuthorizationException', `User: ${realUser} is not allowed to impersonate ${user}`));
  });
}

/** The same as JspHelper.getRemoteAddr. */
function clientAddress(request: IncomingMessage, { proxyServers }: NamenodeWebOptions): string {
  const address = plainAddress(request.socket.remoteAddress);
  const forwarded = request.headers['x-forwarded-for'];
  if (forwarded === undefined || proxyServers?.has(address) !== true) return address;
  const first = String(forwarded).split(',')[0]!.trim();
  return first === '' ? address : first;
}
