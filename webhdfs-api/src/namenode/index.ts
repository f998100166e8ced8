import type { FastifyInstance } from 'fastify';
import { addRoutes, traced } from '../http/index.js';
import { openApiDocument } from '../openapi/index.js';
import { NamenodeEndpoint } from './endpoint.js';
import type { NamenodeWebOptions } from './options.js';

export type { DatanodeDirectory, NamenodeWebOptions, WebDatanode } from './options.js';

/** Adds WebHDFS to a namenode's HTTP server, with its description at /openapi.json. */
export function namenodeWebHdfs(options: NamenodeWebOptions): (scope: FastifyInstance) => void {
  return (scope) => {
    const endpoint = new NamenodeEndpoint(options);
    const document = JSON.stringify(openApiDocument(options.otherPaths));
    addRoutes(
      scope,
      traced(options.tracer, true, (request, response, span) => endpoint.answer(request, response, span)),
      (request, response) => endpoint.answerOtherMethod(request, response),
    );
    scope.get('/openapi.json', (_request, reply) => reply.type('application/json').send(document));
  };
}
