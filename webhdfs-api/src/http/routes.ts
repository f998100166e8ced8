import type { IncomingMessage, ServerResponse } from 'node:http';
import { failure } from '@rfs/protocol/exceptions';
import type { FastifyInstance } from 'fastify';
import { handleExpectContinue } from './expect-continue.js';
import { WEBHDFS_PREFIX } from './request-target.js';
import { formatRemoteException, jsonHeaders, sendText } from './responses.js';
import { interceptUndecodablePaths } from './undecodable-paths.js';
import { acceptUnencodedPaths } from './unencoded-paths.js';

type RequestHandler = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

const METHODS: readonly string[] = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE'];
const ALLOW_HEADER_VALUE = [...METHODS, 'OPTIONS'].join(', ');

/**
 * Passes all requests below the prefix to `handler`, which writes to the socket itself, because WebHDFS has its own
 * rules for names, parameters and bodies. If `handler` does not read a body, the server drops it.
 * @param handler must never reject
 * @param otherMethodHandler like `handler`, for the methods that WebHDFS has no operations for
 */
export function addWebHdfsRoutes(
  scope: FastifyInstance,
  handler: RequestHandler,
  otherMethodHandler: (...exchange: Parameters<RequestHandler>) => unknown = handleUnsupportedMethod,
): void {
  handleExpectContinue(scope.server);
  acceptUnencodedPaths(scope.server);
  const handle = (request: IncomingMessage, response: ServerResponse): void => {
    if (METHODS.includes(request.method ?? '')) void handler(request, response);
    else otherMethodHandler(request, response);
  };
  interceptUndecodablePaths(scope.server, handle);
  for (const url of [WEBHDFS_PREFIX, `${WEBHDFS_PREFIX}/*`]) {
    scope.route({
      method: scope.supportedMethods,
      url,
      exposeHeadRoute: false,
      // This runs before fastify looks at the body, because fastify would check its type.
      onRequest: (request, reply) => {
        reply.hijack();
        handle(request.raw, reply.raw);
      },
      handler: unreachableHandler,
    });
  }
}

/** fastify requires a handler, although every request was already served. */
function unreachableHandler(): never {
  throw new Error('a request was not answered');
}

/** Responds to OPTIONS with the allowed methods, and refuses all other methods. */
export function handleUnsupportedMethod(request: IncomingMessage, response: ServerResponse): void {
  const headers = { Allow: ALLOW_HEADER_VALUE };
  if (request.method === 'OPTIONS') {
    sendText(response, 200, headers, '');
    return;
  }
  const refusal = failure('UnsupportedOperationException', `${request.method} is not supported`);
  sendText(response, 405, { ...headers, ...jsonHeaders(request) }, formatRemoteException(refusal));
}
