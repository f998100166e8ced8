import type { ServerResponse } from 'node:http';
import { isFromBrowser } from '@rfs/base/http';
import { type HttpPlugin, loginOf } from '@rfs/protocol/http';
import type { Identity } from '@rfs/protocol/service';
import { COMMON_HEADERS } from './server.js';

/** Receives the text of an answer, at the speed of the reader. */
export interface TextOutput {
  /** Returns false when the reader is behind. Then continue when `onceReady` calls back. */
  write(text: string): boolean;
  /** Calls `goOn` when more can be written, or when the reader has disconnected. */
  onceReady(goOn: () => void): void;
  end(): void;
  readonly closed: boolean;
}

export interface FsckEndpointOptions {
  readonly start: (
    request: { readonly parameters: URLSearchParams; readonly identity: Identity },
    output: TextOutput,
  ) => void;
}

/** Parameters that make a check change files. */
const CHANGES = ['delete', 'move', 'replicate'];

/**
 * FsckServlet: sends text while the check is running. With a GET it can change files, and any page can make a browser
 * send a GET. So requests from browsers may not change files.
 */
export function fsckEndpoint({ start }: FsckEndpointOptions): HttpPlugin {
  return (scope) => {
    // `hdfs fsck` logs in with this request (KerberosAuthenticator).
    scope.options('/fsck', (_request, reply) => reply.header('Allow', 'GET, HEAD, OPTIONS').send());
    scope.get('/fsck', (request, reply) => {
      const mark = request.url.indexOf('?');
      const parameters = new URLSearchParams(mark < 0 ? '' : request.url.slice(mark + 1));
      const changes = CHANGES.filter((name) => parameters.has(name));
      if (changes.length > 0 && isFromBrowser(request)) {
        const text = `Web pages may not use ${changes.join(', ')}: run "rfs fsck" instead.\n`;
        return reply.code(403).headers(COMMON_HEADERS).type('text/plain;charset=utf-8').send(text);
      }
      reply.hijack();
      reply.raw.writeHead(200, { 'Content-Type': 'text/plain;charset=utf-8', ...COMMON_HEADERS });
      start({ parameters, identity: loginOf(request).identity }, outputTo(reply.raw));
      return reply;
    });
  };
}

function outputTo(response: ServerResponse): TextOutput {
  return {
    get closed(): boolean {
      return response.destroyed;
    },
    write: (text) => response.write(text),
    onceReady: (goOn) => {
      const settle = (): void => {
        response.off('drain', settle).off('close', settle);
        goOn();
      };
      response.on('drain', settle).on('close', settle);
    },
    end: () => {
      response.end();
    },
  };
}
