import type { Nameservices } from '../nameservices.js';
import { API, type ApiRequest, type Route, type RouteParts } from './route.js';

/** Answers a read for the whole tree, from the replies of the nameservices. */
export function joinParts(
  nameservices: Nameservices,
  route: Route,
  { query, identity, signal }: ApiRequest,
): Promise<unknown> {
  const parts = route.parts as RouteParts;
  const parameters = Object.entries(query as object).map(([name, value]): [string, string] => [name, String(value)]);
  const url = `${API}${route.path}?${new URLSearchParams(parameters)}`;
  return nameservices.gather(parts.path(query), identity, async (scope) => {
    const ask = async (owner: number): Promise<unknown> =>
      JSON.parse(await nameservices.read(owner, { url, identity, scope, signal }));
    if (parts.join === undefined || scope.owners.length === 1) return ask(scope.owners[0] as number);
    return parts.join(await Promise.all(scope.owners.map(ask)), query);
  });
}

/** Answers for this nameservice, if its part is the one that the sender expects, before and afterwards. */
export async function answerPart(
  nameservices: Nameservices,
  route: Route,
  request: ApiRequest,
  fingerprint: string,
): Promise<unknown> {
  const part = { path: (route.parts as RouteParts).path(request.query), fingerprint };
  const answer = nameservices.gatherer.beginPart(part) ?? (await route.run(request));
  return nameservices.gatherer.checkPart(part) ?? answer;
}
