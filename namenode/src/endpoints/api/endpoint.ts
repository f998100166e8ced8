import { type Failure, isFailure } from '@rfs/base/failure';
import { StoreCorruption } from '@rfs/base/store';
import { failure, superuserRefusal } from '@rfs/protocol/exceptions';
import {
  CSRF_HEADER,
  httpLoginOf,
  MAX_HTTP_BODY_BYTES,
  missingCsrfHeaderFailure,
  sendHttpRefusal,
} from '@rfs/protocol/http';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Caller } from '../../namespace/index.js';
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
  const callers = new WeakMap<FastifyRequest, Caller>();
  for (const route of routes) {
    scope.route({
      method: route.method,
      url: `${API_PATH_PREFIX}${route.path}`,
      bodyLimit: route.maxBodyBytes ?? MAX_HTTP_BODY_BYTES,
      onRequest: async (request, reply) => {
        const caller = await authorize(request, route, options.callers);
        return isFailure(caller) ? sendRefusal(request, reply, caller) : void callers.set(request, caller);
      },
      handler: async (request, reply) => {
        const response = await responseTo(request, reply, route, callers.get(request) as Caller, options);
        return isFailure(response) ? sendRefusal(request, reply, response) : response;
      },
    });
  }
}

function sendRefusal(request: FastifyRequest, reply: FastifyReply, refusal: Failure): FastifyReply {
  // A follower forwards calls to the leader, so it refuses as a standby only while there is no leader. Another
  // nameservice that requests a partial result finds the leader itself.
  const hasNoLeader = refusal.code === 'StandbyException' && requestedScopeFingerprint(request) === undefined;
  return sendHttpRefusal(reply, hasNoLeader ? noLeader() : refusal);
}

/** Returns the caller if they may use the route. Runs before the body is read. */
async function authorize(
  request: FastifyRequest,
  route: ApiRoute,
  callers: HttpCallerOptions,
): Promise<Caller | Failure> {
  if (route.method === 'POST' && request.headers[CSRF_HEADER] === undefined) return missingCsrfHeaderFailure();
  const caller = await resolveHttpCaller(request, callers);
  if (isFailure(caller)) return caller;
  return route.method === 'POST' && !route.anyUser && !caller.superuserByRight ? superuserRefusal(caller.user) : caller;
}

async function responseTo(
  request: FastifyRequest,
  reply: FastifyReply,
  route: ApiRoute,
  caller: Caller,
  { others, nameservices, checkState, recordAction }: ApiOptions,
): Promise<unknown> {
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
  // This runs before fastify reads the body.
  const onRequest = (request: FastifyRequest, reply: FastifyReply): void => {
    void reply.header('Allow', allowed.join(', '));
    if (request.method === 'OPTIONS') void reply.code(204).send();
    else sendHttpRefusal(reply, failure('UnsupportedOperationException', `${request.method} is not supported`), 405);
  };
  const method = scope.supportedMethods.filter((each) => each === 'OPTIONS' || !allowed.includes(each));
  scope.route({ method, url, onRequest, handler: onRequest });
}
