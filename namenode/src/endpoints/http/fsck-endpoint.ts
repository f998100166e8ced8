import type { ServerResponse } from 'node:http';
import { isFromBrowser } from '@rfs/base/http';
import { FINITE_TRANSFER, type HttpPlugin, httpLoginOf, sendHttpRefusal } from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import type { FsckNameservices, FsckOutputStream, FsckRequest } from '../../admin/index.js';
import type { PathNameserviceScope } from '../../federation/index.js';
import {
  identityForPermissionChecks,
  type NameserviceHttpClient,
  requestedScopeFingerprint,
} from '../nameservice-http-client.js';
import { COMMON_HTTP_RESPONSE_HEADERS } from './server.js';

export interface FsckEndpointOptions {
  readonly start: (request: FsckRequest, output: FsckOutputStream) => void;
  readonly nameservices?: NameserviceHttpClient;
}

/** Parameters that make a check change files. */
const CHANGES = ['delete', 'move', 'replicate'];

/**
 * FsckServlet: sends text while the check is running. With a GET it can change files, and any page can make a browser
 * send a GET. So requests from browsers may not change files.
 */
export function fsckEndpoint({ start, nameservices }: FsckEndpointOptions): HttpPlugin {
  return (scope) => {
    // `hdfs fsck` logs in with this request (KerberosAuthenticator).
    scope.options('/fsck', (_request, reply) => reply.header('Allow', 'GET, HEAD, OPTIONS').send());
    scope.get('/fsck', { config: FINITE_TRANSFER }, (request, reply) => {
      const mark = request.url.indexOf('?');
      const parameters = new URLSearchParams(mark < 0 ? '' : request.url.slice(mark + 1));
      const changes = CHANGES.filter((name) => parameters.has(name));
      if (changes.length > 0 && isFromBrowser(request)) {
        const text = `Web pages may not use ${changes.join(', ')}: run "rfs fsck" instead.\n`;
        return reply.code(403).headers(COMMON_HTTP_RESPONSE_HEADERS).type('text/plain;charset=utf-8').send(text);
      }
      const { identity } = httpLoginOf(request);
      const fingerprint = requestedScopeFingerprint(request);
      const part = fingerprint === undefined ? undefined : { path: pathIn(parameters), fingerprint };
      const checkPart = part && (() => nameservices?.gatherer.checkPart(part));
      const refusal = part && nameservices?.gatherer.beginPart(part);
      if (refusal !== undefined) return sendHttpRefusal(reply, refusal);
      const isDivided = checkPart === undefined && nameservices !== undefined && nameservices.gatherer.count > 1;
      const parts = isDivided ? partsOf(nameservices, parameters, identity, reply.raw) : undefined;
      reply.hijack();
      reply.raw.writeHead(200, { 'Content-Type': 'text/plain;charset=utf-8', ...COMMON_HTTP_RESPONSE_HEADERS });
      start(
        { parameters, identity: identityForPermissionChecks(request, identity), parts, checkPart },
        outputTo(reply.raw),
      );
      return reply;
    });
  };
}

/** The path that a check covers. A block that is given by its id may be anywhere in the namespace. */
function pathIn(parameters: URLSearchParams): string {
  return (parameters.has('blockId') ? null : parameters.get('path')) ?? '/';
}

function partsOf(
  nameservices: NameserviceHttpClient,
  parameters: URLSearchParams,
  identity: Identity,
  response: ServerResponse,
): FsckNameservices {
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  // If a parameter is repeated, its first value is used.
  const own = [...parameters].filter(([name]) => !/^(?:doas|user\.name|delegation|ugi)$/i.test(name)).reverse();
  let scope: PathNameserviceScope | undefined;
  return {
    numbers: nameservices.gatherer.numbers,
    owners: () => {
      scope ??= nameservices.gatherer.scopeOf(pathIn(parameters));
      return scope.owners;
    },
    async *request(nameservice, changes) {
      const url = `/fsck?${new URLSearchParams({ ...Object.fromEntries(own), ...changes })}`;
      yield* nameservices.bodyOf(
        nameservice,
        await nameservices.request(nameservice, { url, identity, scope, signal: gone.signal }),
      );
    },
  };
}

function outputTo(response: ServerResponse): FsckOutputStream {
  return {
    get closed(): boolean {
      return response.destroyed;
    },
    write: (text) => response.write(text),
    onceReady: (resume) => {
      const settle = (): void => {
        response.off('drain', settle).off('close', settle);
        resume();
      };
      response.on('drain', settle).on('close', settle);
    },
    end: () => {
      response.end();
    },
  };
}
