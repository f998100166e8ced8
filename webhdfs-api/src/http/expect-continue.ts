import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { isWebHdfsUrl } from './request-target.js';

/** Servers that already have the listener. The WebHDFS code of a namenode and a datanode may use the same server. */
const configuredServers = new WeakSet<Server>();

/**
 * Lets WebHDFS decide when to respond to `Expect: 100-continue`. So a redirect or refusal is sent before the body, and
 * the client need not send the body. For all other URLs, the client gets status 100 immediately, as usual.
 */
export function handleExpectContinue(server: Server): void {
  if (configuredServers.has(server)) return;
  configuredServers.add(server);
  server.on('checkContinue', (request: IncomingMessage, response: ServerResponse) => {
    if (!isWebHdfsUrl(request.url ?? '')) response.writeContinue();
    server.emit('request', request, response);
  });
}
