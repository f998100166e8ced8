import type { Agent, ClientRequest, RequestOptions } from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import type { Address } from '../address/index.js';
import { connectTcp, connectTls } from './connect.js';

/** A pooled connection is closed after 4 s without a request, which is before servers close it. */
const POOLING = { keepAlive: true, timeout: 4000 };

/** PERF: the modules are loaded at the first request, because most commands make none. */
const http = () => process.getBuiltinModule('node:http');
const https = () => process.getBuiltinModule('node:https');

const defaultAgents: { http?: Agent; https?: Agent } = {};

/** `request` of node:http or node:https, on a connection of this layer. An `agent` must come from {@link httpsAgent}. */
export function httpRequest(url: URL, options: RequestOptions): ClientRequest {
  const request = createRequest(url, options);
  // After the status 101, Node.js would end the request with neither a response nor an error.
  return request.once('upgrade', (_response, socket) => {
    socket.destroy();
    request.emit('error', new Error('the server has switched to another protocol'));
  });
}

function createRequest(url: URL, options: RequestOptions): ClientRequest {
  if (url.protocol === 'https:') {
    defaultAgents.https ??= httpsAgent({});
    return https().request(url, { ...options, agent: options.agent ?? defaultAgents.https });
  }
  defaultAgents.http ??= Object.assign(new (http().Agent)(POOLING), {
    createConnection: ({ host, port }: Address) => connectTcp({ host, port }),
  });
  return http().request(url, { ...options, agent: defaultAgents.http });
}

/** A pool of HTTPS connections with its own TLS settings. */
export function httpsAgent(secure: ConnectionOptions): Agent {
  return Object.assign(new (https().Agent)({ ...POOLING, ...secure }), {
    createConnection: ({ host, port }: Address) => connectTls({ host, port }, secure),
  });
}
