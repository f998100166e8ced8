import type { FastifyInstance } from 'fastify';
import { addWebHdfsRoutes, withRequestTracing } from '../http/index.js';
import { DatanodeEndpoint } from './endpoint.js';
import type { DatanodeWebOptions } from './options.js';

export { DfsClientPool, type DfsClientPoolOptions } from './dfs-client-pool.js';
export type { DatanodeWebOptions, FileSystemPool, PooledFileSystem } from './options.js';

/** Adds WebHDFS to a datanode's HTTP server. */
export function datanodeWebHdfsPlugin(options: DatanodeWebOptions): (scope: FastifyInstance) => void {
  return (scope) => {
    const endpoint = new DatanodeEndpoint(options);
    addWebHdfsRoutes(
      scope,
      withRequestTracing(options.tracer, false, (request, response, span) => {
        const handle = () => endpoint.handleRequest(request, response);
        return span === undefined ? handle() : span.run(handle);
      }),
    );
  };
}
