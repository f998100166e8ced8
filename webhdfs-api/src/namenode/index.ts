import type { FastifyInstance } from 'fastify';
import { addWebHdfsRoutes, withRequestTracing } from '../http/index.js';
import { openApiDocument } from '../openapi/index.js';
import { NamenodeEndpoint } from './endpoint.js';
import type { NamenodeWebOptions } from './options.js';

export type { DatanodeChooser, NamenodeWebOptions, RedirectDatanode } from './options.js';

/** Adds WebHDFS to a namenode's HTTP server, with its description at /openapi.json. */
export function namenodeWebHdfsPlugin(options: NamenodeWebOptions): (scope: FastifyInstance) => void {
  return (scope) => {
    const endpoint = new NamenodeEndpoint(options);
    const document = JSON.stringify(openApiDocument(options.otherPaths));
    addWebHdfsRoutes(
      scope,
      withRequestTracing(options.tracer, true, (request, response, span) =>
        endpoint.handleRequest(request, response, span),
      ),
      (request, response) => endpoint.handleOtherMethod(request, response),
    );
    scope.get('/openapi.json', (_request, reply) => reply.type('application/json').send(document));
  };
}
