import { type Failure, isFailure } from '@rfs/base/failure';
import type { ClientMethod, ClientService, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { internalCallContext } from '../../clients/index.js';
import type { ApiRequest } from './route.js';

/** Calls the service like a client, as the user who sent the request. */
export function callServiceAsHttpUser<M extends ClientMethod>(
  service: ClientService,
  method: M,
  request: RequestOf<M>,
  { identity }: ApiRequest,
): Promise<ResponseOf<M> | Failure> {
  return new Promise((resolve) => {
    const context = { ...internalCallContext(identity.user), ...identity };
    service.call(method, request, context, { reply: (response) => resolve(response), fail: resolve });
  });
}

/** Like `callServiceAsHttpUser`, for a change whose response is an empty object. */
export async function callVoidServiceMethod<M extends ClientMethod>(
  ...args: Parameters<typeof callServiceAsHttpUser<M>>
): Promise<Failure | object> {
  const response = await callServiceAsHttpUser(...args);
  return isFailure(response) ? response : {};
}
