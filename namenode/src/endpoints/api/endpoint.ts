import { type Failure, isFailure } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { failure, superuserRefusal } from '@rfs/protocol/exceptions';
import { CSRF_HEADER, httpLoginOf, missingCsrfHeaderFailure, sendHttpRefusal } from '@rfs/protocol/http';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { storeUnavailableRefusal } from '../../runtime/index.js';
import { type NameserviceHttpClient, requestedScopeFingerprint } from '../nameservice-http-client.js';
import { type HttpCallerOptions, resolveHttpCaller } from './callers.js';
import { mergeNameserviceResults, serveNameservicePartialResult } from './federated-reads.js';
import { FORWARDED_REQUEST_HEADER, type PeerHttpClient } from './peer-http-client.js';
import { API_PATH_PREFIX, type ApiRoute } from './route.js';
import { parseQueryParameters, validateAgainstSchema } from './validation.js';

export interface ApiOptions {
  readonly callers: HttpCallerOptions;
  readonly others: PeerHttpClient;
  readonly checkState: () => Failure | undefined;
  readonly nameservices: NameserviceHttpClient | undefined;
  readonly recordAction: (user: string, text: string) => void;
}

/** Serves the routes, with the same callers, rules and form of refusals as WebHDFS. */
export function addApiRoutes(scope: FastifyInstance, routes: readonly ApiRoute[], options: ApiOptions): void {
  scope.setErrorHandler((error: Error & { readonly statusCode?: number }, _request, reply) => {
    if (error instanceof StoreCorruption) return sendHttpRefusal(reply, storeUnavailableRefusal(error));
    // The server's own handler deals with internal errors.
    if ((error.statusCode ?? 500) >= 500) throw error;
    return sendHttpRefusal(reply, failure('IllegalArgumentException', error.message));
  });
  for (const path of new Set(routes.map((route) => route.path))) {
    const own = routes.filter((route) => route.path === path).map(({ method }) => method);
    refuseUnsupportedHttpMethods(scope, `${API_PATH_PREFIX}${path}`, own);
  }
  for (const route of routes) {
    scope.route({
      method: route.method,
      url: `${API_PATH_PREFIX}${route.path}`,
      handler: async (request, reply) => {
        const response = await responseTo(request, reply, route, options);
        if (!isFailure(response)) return response;
        // A follower forwards calls to the leader, so it refuses as a standby only while there is no leader. Another
        // nameservice that requests a partial result finds the leader itself.
        const hasNoLeader = response.code === 'StandbyException' && requestedScopeFingerprint(request) === undefined;
        return sendHttpRefusal(reply, hasNoLeader ? noLeader() : response);
      },
    });
  }
}

async function responseTo(
  request: FastifyRequest,
  reply: FastifyReply,
  route: ApiRoute,
  { callers, others, nameservices, checkState, recordAction }: ApiOptions,
): Promise<unknown> {
  if (route.method === 'POST' && request.headers[CSRF_HEADER] === undefined) return missingCsrfHeaderFailure();
  const caller = await resolveHttpCaller(request, callers);
  if (isFailure(caller)) return caller;
  if (route.method === 'POST' && !route.anyUser && !caller.superuserByRight) return superuserRefusal(caller.user);
  const query = parseQueryParameters(route.query, request.query);
  if (isFailure(query)) return query;
  const invalid = route.body && validateAgainstSchema('body', route.body, request.body ?? {});
  if (invalid !== undefined) return invalid;
  const gone = new AbortController();
  reply.raw.once('close', () => gone.abort());
  const { identity } = httpLoginOf(request);
  const isForwarded = request.headers[FORWARDED_REQUEST_HEADER] !== undefined;
  const apiRequest = { caller, identity, isForwarded, query, body: request.body ?? {}, signal: gone.signal };
  if (route.parts !== undefined && nameservices !== undefined) {
    const fingerprint = requestedScopeFingerprint(request);
    if (fingerprint !== undefined) return serveNameservicePartialResult(nameservices, route, apiRequest, fingerprint);
    if (nameservices.gatherer.count > 1) return mergeNameserviceResults(nameservices, route, apiRequest);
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
export function refuseUnsupportedHttpMethods(scope: FastifyInstance, url: string, own: readonly string[]): void {
  const allowed = [...own, ...(own.includes('GET') ? ['HEAD'] : []), 'OPTIONS'];
  scope.options(url, (_request, reply) => reply.header('Allow', allowed.join(', ')).code(204).send());
  scope.route({
    method: scope.supportedMethods.filter((method) => !allowed.includes(method)),
    url,
    handler: (request, reply) => {
      const refusal = failure('UnsupportedOperationException', `${request.method} is not supported`);
      return sendHttpRefusal(reply.header('Allow', allowed.join(', ')), refusal, 405);
    },
  });
}
