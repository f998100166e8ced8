import type { FastifyInstance, FastifyReply } from 'fastify';
import type { StaticAsset, StaticAssets } from '../static-assets.js';

const YEAR_S = 31_536_000;

/** Serves the console's files, and its start page for every path that only the client-side router knows. */
export function addStaticAssetRoutes(
  scope: FastifyInstance,
  pages: StaticAssets,
  ports: () => ReadonlySet<number>,
): void {
  scope.get('/*', (request, reply) => {
    const mark = request.url.indexOf('?');
    const path = mark < 0 ? request.url : request.url.slice(0, mark);
    const accepted = String(request.headers['accept-encoding'] ?? '');
    // Scripts that check whether the page is up request Apache's /dfshealth.html, often without saying what they
    // accept.
    const isVisit = path.endsWith('.html') || request.headers.accept?.includes('text/html') === true;
    const page = pages.find(path, accepted) ?? (isVisit ? pages.start(path, accepted) : undefined);
    if (page === undefined) {
      reply.callNotFound();
      return reply;
    }
    return send(page, request.headers['if-none-match'], reply, ports);
  });
}

function send(page: StaticAsset, known: string | undefined, reply: FastifyReply, ports: () => ReadonlySet<number>) {
  const { bytes, encoding, etag, type, immutable } = page;
  reply.headers({
    'Cache-Control': immutable ? `public, max-age=${YEAR_S}, immutable` : 'no-cache',
    ETag: etag,
    Vary: 'Accept-Encoding',
    'X-Content-Type-Options': 'nosniff',
    'Referrer-Policy': 'no-referrer',
    'Cross-Origin-Opener-Policy': 'same-origin',
  });
  if (type.startsWith('text/html')) reply.header('Content-Security-Policy', securityPolicy(ports()));
  if (known === etag) return reply.code(304).send();
  if (encoding !== undefined) reply.header('Content-Encoding', encoding);
  return reply.type(type).send(bytes);
}

/**
 * The page may only run scripts from this server, and only connect to namenodes and datanodes. These use few different
 * ports.
 */
function securityPolicy(ports: ReadonlySet<number>): string {
  const others = [...ports].flatMap((port) => [`http://*:${port}`, `https://*:${port}`]);
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self' data: blob:",
    "font-src 'self'",
    `connect-src ${["'self'", ...others].join(' ')}`,
    "worker-src 'self'",
    "manifest-src 'self'",
    "base-uri 'none'",
    "form-action 'self'",
    "frame-ancestors 'none'",
  ].join('; ');
}
