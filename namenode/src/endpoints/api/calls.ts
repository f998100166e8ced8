import { type Failure, isFailure } from '@rfs/base/failure';
import type { ClientMethod, ClientService, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { internalContext } from '../../clients/index.js';
import type { ApiRequest } from './route.js';

/** Calls the service like a client, as the user who sent the request. */
export function callService<M extends ClientMethod>(
  service: ClientService,
  method: M,
  request: RequestOf<M>,
  { identity }: ApiRequest,
): Promise<ResponseOf<M> | Failure> {
  return new Promise((resolve) => {
    const context = { ...internalContext(identity.user), ...identity };
    service.call(method, request, context, { reply: (response) => resolve(response), fail: resolve });
  });
}

/** Like `callService`, for a change whose response is an empty object. */
export async function call<M extends ClientMethod>(
  ...args: Parameters<typeof callService<M>>
): Promise<Failure | object> {
  const response = await callService(...args);
  return isFailure(response) ? response : {};
}
