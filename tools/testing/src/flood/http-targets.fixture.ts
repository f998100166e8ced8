import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { connect, type TLSSocket } from 'node:tls';
import { KMS_OPERATIONS } from '@rfs/kms/server';
import { S3_ROUTES } from '@rfs/s3/operations';
import { operations } from '@rfs/webhdfs/operations';
import { DECLARED_HTTP_ROUTES } from '../authorization/features.fixture.js';
import {
  FLOOD_ADDRESS,
  type FloodCluster,
  type FloodTarget,
  type FloodUser,
  PRIVATE_DIRECTORY,
} from './flood.fixture.js';

/** Only a declaration allows a body of this size. It is the default limit of fastify. */
const BODY = Buffer.alloc(1 << 20, ' ');
const UNFINISHED_HEADER = `X-Padding: ${'x'.repeat(12_000)}`;
const PIPELINED_REQUESTS = 10;

type Headers = Record<string, string>;

/** How to call an operation. `headersOf` authenticates a user. */
interface HttpOperation {
  /** By default POST for the oversized request, and GET for the others. */
  readonly method?: string;
  readonly url: URL;
  readonly headersOf?: (user: FloodUser) => Promise<Headers>;
}

function open(harness: FloodCluster, { hostname: host, port }: URL): TLSSocket {
  const options = { host, port: Number(port), localAddress: FLOOD_ADDRESS, secureContext: harness.secureContext };
  const socket = connect(options).on('error', () => undefined);
  harness.closeAfterFlood(() => socket.destroy());
  return socket;
}

function targetOf(harness: FloodCluster, { method, url, headersOf }: HttpOperation): FloodTarget {
  const headOf = async (user: FloodUser | undefined, otherwise: string): Promise<string> => {
    const login = user && ((await headersOf?.(user)) ?? { authorization: `Bearer ${user.bearer}` });
    const headers = { host: url.host, 'content-type': 'application/json', 'x-xsrf-header': '1', ...login };
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    return `${method ?? otherwise} ${url.pathname}${url.search} HTTP/1.1\r\n${lines.join('')}`;
  };
  return {
    name: `${method ?? 'POST'} ${url}`,
    async sendOversized(user) {
      const socket = open(harness, url);
      socket.write(`${await headOf(user, 'POST')}content-length: ${BODY.length}\r\n\r\n`);
      socket.write(BODY.subarray(1));
      await new Promise((resolve) => socket.once('data', resolve).once('close', resolve));
    },
    async sendMany(user) {
      const head = await headOf(user, 'GET');
      const text = `${`${head}\r\n`.repeat(PIPELINED_REQUESTS)}${head}${UNFINISHED_HEADER}`;
      await new Promise((resolve) => open(harness, url).write(text, resolve));
    },
  };
}

/** A request from the address of other users. Resolves when the response begins. */
export async function httpGet({ secureContext }: FloodCluster, url: URL, user?: FloodUser): Promise<IncomingMessage> {
  const options = { secureContext, agent: false, headers: user ? { authorization: `Bearer ${user.bearer}` } : {} };
  return (await once(request(url, options).end(), 'response'))[0];
}

/** The declared routes that a daemon has, and one that no daemon has. */
export async function routeTargets(harness: FloodCluster, origin: string): Promise<FloodTarget[]> {
  const urls = [new URL('/unknown', origin)];
  for (const route of DECLARED_HTTP_ROUTES) {
    const url = new URL(route.replace('*', 'index.html'), origin);
    const { statusCode } = (await httpGet(harness, url)).destroy();
    // A route without GET is not found either.
    if (statusCode !== 404 || route.startsWith('/auth/')) urls.push(url);
  }
  return urls.map((url) => targetOf(harness, { url }));
}

/** @param kind `data` for a datanode, which serves only these operations */
export function webHdfsTargets(harness: FloodCluster, origin: string, kind?: 'data'): FloodTarget[] {
  return operations
    .filter((operation) => kind === undefined || operation.kind === kind)
    .map(({ name, method }) => {
      const path = `/webhdfs/v1${PRIVATE_DIRECTORY}/f?op=${name}&namenoderpcaddress=${harness.cluster.rpc}`;
      return targetOf(harness, { method, url: new URL(path, origin) });
    });
}

export function kmsTargets(harness: FloodCluster, origin: string): FloodTarget[] {
  return KMS_OPERATIONS.map(({ route }) => {
    const [method = '', path = ''] = route.split(' ');
    return targetOf(harness, {
      method,
      url: new URL(`/kms/v1/${path.replace('*', 'key').replace('?', '?op=')}`, origin),
    });
  });
}

/** The requests name a bucket that does not exist, and that the user cannot create. */
export function s3Targets(harness: FloodCluster, origin: string): FloodTarget[] {
  const paths: Record<keyof typeof S3_ROUTES, string> = { service: '/', bucket: '/missing', object: '/missing/f' };
  return Object.entries(S3_ROUTES).flatMap(([resource, routes]) =>
    Object.keys(routes).map((route) => {
      const [verb = '', subresource] = route.split(' ');
      const method = verb === 'COPY' ? 'PUT' : verb;
      const path = paths[resource as keyof typeof paths];
      const query: Headers = subresource === undefined ? {} : { [subresource]: '2' };
      if (method === 'PUT' && subresource === 'uploadId') query.partNumber = '1';
      const url = new URL(`${path}?${new URLSearchParams(query)}`, origin);
      const copy = verb === 'COPY' ? { 'x-amz-copy-source': '/missing/g' } : {};
      const headers = { host: url.host, 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD', ...copy };
      const unsigned = { method, protocol: url.protocol, hostname: url.hostname, path, query, headers };
      const headersOf = async ({ s3 }: FloodUser) => (await (await s3.config.signer()).sign(unsigned)).headers;
      return targetOf(harness, { method, url, headersOf });
    }),
  );
}
