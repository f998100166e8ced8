import type { IncomingMessage, ServerResponse } from 'node:http';
import { failure } from '@rfs/protocol/exceptions';
import type { FastifyInstance } from 'fastify';
import { answerContinueFor } from './continue.js';
import { readRawNames } from './raw-names.js';
import { jsonHeaders, remoteException, sendText } from './respond.js';
import { PREFIX } from './target.js';
import { takeUndecodable } from './undecodable.js';

type Answer = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

const METHODS: readonly string[] = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE'];
const ALLOW = [...METHODS, 'OPTIONS'].join(', ');

/**
 * Passes all requests below the prefix to `answer`, which writes to the socket itself, because WebHDFS has its own
 * rules for names, parameters and bodies. If `answer` does not read a body, the server drops it.
 * @param answer must never reject
 * @param answerOthers like `answer`, for the methods that WebHDFS has no operations for
 */
export function addRoutes(
  scope: FastifyInstance,
  answer: Answer,
  answerOthers: (...exchange: Parameters<Answer>) => unknown = refuseMethod,
): void {
  answerContinueFor(scope.server);
  readRawNames(scope.server);
  const handle = (request: IncomingMessage, response: ServerResponse): void => {
    if (METHODS.includes(request.method ?? '')) void answer(request, response);
    else answerOthers(request, response);
  };
  takeUndecodable(scope.server, handle);
  for (const url of [PREFIX, `${PREFIX}/*`]) {
    scope.route({
      method: scope.supportedMethods,
      url,
      exposeHeadRoute: false,
      // This runs before fastify looks at the body, because fastify would check its type.
      onRequest: (request, reply) => {
        reply.hijack();
        handle(request.raw, reply.raw);
      },
      handler: unreached,
    });
  }
}

/** fastify requires a handler, although every request was already served. */
function unreached(): never {
  throw new Error('a request was not answered');
}

/** Responds to OPTIONS with the allowed methods, and refuses all other methods. */
export function refuseMethod(request: IncomingMessage, response: ServerResponse): void {
  const headers = { Allow: ALLOW };
  if (request.method === 'OPTIONS') {
    sendText(response, 200, headers, '');
    return;
  }
  const refusal = failure('UnsupportedOperationException', `${request.method} is not supported`);
  sendText(response, 405, { ...headers, ...jsonHeaders(request) }, remoteException(refusal));
}
