import type { Failure } from '@rfs/base/failure';
import type { ClientMethod, ClientService, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { type CallContext, NO_STATE_ID } from '@rfs/protocol/service';

export interface InternalClient {
  readonly service: ClientService;
  /** The user in whose name the calls are made. */
  readonly user: string;
  /** Their groups, if an identity provider has asserted them. */
  readonly groups?: readonly string[] | undefined;
  /** With an address, the calls are written to the audit log. */
  readonly address?: string | undefined;
}

/** Calls the namenode's own service as a client does. */
export function callInternally<M extends ClientMethod>(
  { service, user, groups, address }: InternalClient,
  method: M,
  request: RequestOf<M>,
): Promise<ResponseOf<M> | Failure> {
  return new Promise((resolve) => {
    service.call(method, request, { ...internalCallContext(user, address), groups }, { reply: resolve, fail: resolve });
  });
}

const NO_CLIENT_ID = new Uint8Array(0);

/**
 * The context of a call that the namenode makes itself for a user. Such a call is never repeated. Without the address of
 * a client, it is not written to the audit log.
 */
export function internalCallContext(user: string, clientAddress = ''): CallContext {
  return {
    user,
    realUser: undefined,
    authMethod: 'SIMPLE',
    clientId: NO_CLIENT_ID,
    callId: -1,
    retryCount: 0,
    clientAddress,
    callerContext: undefined,
    protocol: 'http',
    stateId: NO_STATE_ID,
  };
}
