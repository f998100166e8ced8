import { type Failure, isFailure } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { failure, superuserRefusal } from '@rfs/protocol/exceptions';
import { CSRF_HEADER, loginOf, missingCsrfHeader, refuse } from '@rfs/protocol/http';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { storeUnavailable } from '../../runtime/index.js';
import { type Nameservices, requestedPartOf } from '../nameservices.js';
import { type CallerOptions, callerOf } from './callers.js';
import { joinParts, servePart } from './federated-reads.js';
import { HANDED, type PeerEndpoints } from './peer-endpoints.js';
import { API, type Route } from './route.js';
import { readQuery, validate } from './validation.js';

export interface ApiOptions {
  readonly callers: CallerOptions;
  readonly others: PeerEndpoints;
  readonly checkState: () => Failure | undefined;
  readonly nameservices: Nameservices | undefined;
  readonly recordAction: (user: string, text: string) => void;
}

/** Serves the routes, with the same callers, rules and form of refusals as WebHDFS. */
export function addApi(scope: FastifyInstance, routes: readonly Route[], options: ApiOptions): void {
  scope.setErrorHandler((error: Error & { readonly statusCode?: number }, _request, reply) => {
    if (error instanceof StoreCorruption) return refuse(reply, storeUnavailable(error));
    // The server's own handler deals with internal errors.
    if ((error.statusCode ?? 500) >= 500) throw error;
    return refuse(reply, failure('IllegalArgumentException', error.message));
  });
  for (const path of new Set(routes.map((route) => route.path))) {
    const own = routes.filter((route) => route.path === path).map(({ method }) => method);
    refuseOthers(scope, `${API}${path}`, own);
  }
  for (const route of routes) {
    scope.route({
      method: route.method,
      url: `${API}${route.path}`,
      handler: async (request, reply) => {
        const response = await responseTo(request, reply, route, options);
        if (!isFailure(response)) return response;
        // A follower forwards calls to the leader, so it refuses as a standby only while there is no leader. Another
        // nameservice that requests a partial result finds the leader itself.
        const hasNoLeader = response.code === 'StandbyException' && requestedPartOf(request) === undefined;
        return refuse(reply, hasNoLeader ? noLeader() : response);
      },
    });
  }
}

async function responseTo(
  request: FastifyRequest,
  reply: FastifyReply,
  route: Route,
  { callers, others, nameservices, checkState, recordAction }: ApiOptions,
): Promise<unknown> {
  if (route.method === 'POST' && request.headers[CSRF_HEADER] === undefined) return missingCsrfHeader();
  const caller = await callerOf(request, callers);
  if (isFailure(caller)) return caller;
  if (route.method === 'POST' && !route.anyUser && !caller.superuserByRight) return superuserRefusal(caller.user);
  const query = readQuery(route.query, request.query);
  if (isFailure(query)) return query;
  const invalid = route.body && validate('body', route.body, request.body ?? {});
  if (invalid !== undefined) return invalid;
  const gone = new AbortController();
  reply.raw.once('close', () => gone.abort());
  const { identity } = loginOf(request);
  const isForwarded = request.headers[HANDED] !== undefined;
  const apiRequest = { caller, identity, isForwarded, query, body: request.body ?? {}, signal: gone.signal };
  if (route.parts !== undefined && nameservices !== undefined) {
    const fingerprint = requestedPartOf(request);
    if (fingerprint !== undefined) return servePart(nameservices, route, apiRequest, fingerprint);
    if (nameservices.gatherer.count > 1) return joinParts(nameservices, route, apiRequest);
  }
  const run = async (): Promise<unknown> => {
    const response = await route.run(apiRequest);
    const isRepeated = route.by === 'everyone' && isForwarded;
    if (route.action && !isFailure(response) && !isRepeated) recordAction(caller.user, route.action(apiRequest));
    return response;
  };
  if (route.by === 'everyone') {
    const response = await run();
    if (!isFailure(response)) await others.broadcast(request);
    return response;
  }
  // The routes with parts read the namespace without the router.
  const by = route.parts !== undefined && checkState() !== undefined ? 'leader' : route.by;
  if (by !== 'here' && !others.leadsHere) {
    const handed = await others.requestFromLeader(request);
    if (handed !== undefined) {
      return reply.code(handed.status).type('application/json; charset=utf-8').send(handed.body);
    }
    if (by === 'leader') return noLeader();
  }
  if (route.warn === undefined || !(apiRequest.body as { readonly dryRun?: boolean }).dryRun) return run();
  const warnings = await route.warn(apiRequest);
  return isFailure(warnings) ? warnings : { warnings };
}

function noLeader(): Failure {
  return failure('RetriableException', 'There is no active namenode now; try again in a moment');
}

/** Refuses the methods that a path does not support, and lists the supported ones. */
export function refuseOthers(scope: FastifyInstance, url: string, own: readonly string[]): void {
  const allowed = [...own, ...(own.includes('GET') ? ['HEAD'] : []), 'OPTIONS'];
  scope.options(url, (_request, reply) => reply.header('Allow', allowed.join(', ')).code(204).send());
  scope.route({
    method: scope.supportedMethods.filter((method) => !allowed.includes(method)),
    url,
    handler: (request, reply) => {
      const refusal = failure('UnsupportedOperationException', `${request.method} is not supported`);
      return refuse(reply.header('Allow', allowed.join(', ')), refusal, 405);
    },
  });
}
