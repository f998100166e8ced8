import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { isWebHdfsUrl } from './request-target.js';

type Listener = (request: IncomingMessage, response: ServerResponse) => void;

const configuredServers = new WeakSet<Server>();

/**
 * Passes requests below the prefix to `handler` when their path is not percent-encoded UTF-8. Otherwise fastify's router
 * would refuse them with its own message before it calls any route.
 */
export function interceptUndecodablePaths(server: Server, handler: Listener): void {
  if (configuredServers.has(server)) return;
  configuredServers.add(server);
  const previousListeners = server.listeners('request') as Listener[];
  server.removeAllListeners('request');
  server.on('request', (request, response) => {
    if (isUndecodable(request.url ?? '')) handler(request, response);
    else for (const listener of previousListeners) listener.call(server, request, response);
  });
}

function isUndecodable(url: string): boolean {
  if (!url.includes('%') || !isWebHdfsUrl(url)) return false;
  const queryStart = url.indexOf('?');
  try {
    decodeURI(queryStart < 0 ? url : url.slice(0, queryStart));
    return false;
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    return true;
  }
}
