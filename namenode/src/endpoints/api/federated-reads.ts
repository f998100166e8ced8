import type { NameserviceHttpClient } from '../nameservice-http-client.js';
import { API_PATH_PREFIX, type ApiRequest, type ApiRoute, type FederatedRouteSpec } from './route.js';

/** Serves a read for the whole tree by joining the partial results of the nameservices. */
export function mergeNameserviceResults(
  nameservices: NameserviceHttpClient,
  route: ApiRoute,
  { query, identity, signal }: ApiRequest,
): Promise<unknown> {
  const parts = route.parts as FederatedRouteSpec;
  const parameters = Object.entries(query as object).map(([name, value]): [string, string] => [name, String(value)]);
  const url = `${API_PATH_PREFIX}${route.path}?${new URLSearchParams(parameters)}`;
  return nameservices.gather(parts.path(query), identity, async (scope) => {
    const request = async (owner: number): Promise<unknown> =>
      JSON.parse(await nameservices.read(owner, { url, identity, scope, signal }));
    if (parts.join === undefined || scope.owners.length === 1) return request(scope.owners[0] as number);
    return parts.join(await Promise.all(scope.owners.map(request)), query);
  });
}

/**
 * Serves this nameservice's partial result. Checks before and after the read that the ownership of paths is as the
 * sender expects.
 */
export async function serveNameservicePartialResult(
  nameservices: NameserviceHttpClient,
  route: ApiRoute,
  request: ApiRequest,
  fingerprint: string,
): Promise<unknown> {
  const part = { path: (route.parts as FederatedRouteSpec).path(request.query), fingerprint };
  const response = nameservices.gatherer.beginPart(part) ?? (await route.run(request));
  return nameservices.gatherer.checkPart(part) ?? response;
}
