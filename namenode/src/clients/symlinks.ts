import { failure } from '@rfs/protocol/exceptions';
import { CommandKind, checkPathLength } from '../namespace/index.js';
import type { CallDeclarations } from './call-declaration.js';
import type { ClientCallConfig } from './config.js';
import { createCommandHandler, emptyResponse, type MutatingCallDeps } from './single-command-call.js';

export interface SymlinkDeps extends MutatingCallDeps {
  readonly config: ClientCallConfig;
}

/** Clients may create symbolic links only if the operator allows it. Existing links can always be read. */
export const symlinkCalls = {
  createSymlink: {
    route: 'AT_MOST_ONCE',
    target: ({ link }) => ({ path: link, reach: 'ENTRY' }),
    audit: {
      command: 'createSymlink',
      source: ({ link }) => link,
      destination: ({ target }) => target,
      shown: 'SOURCE',
    },
    handler: createCommandHandler({
      kind: CommandKind.CREATE_SYMLINK,
      what: ({ link }) => `Cannot create symlink ${link}`,
      check: ({ link }, { config }) => {
        if (checkPathLength(link, '') !== undefined) {
          return failure('IOException', 'Symlink path exceeds 8000 character limit');
        }
        return config.symlinksEnabled ? undefined : failure('UnsupportedOperationException', 'Symlinks not supported');
      },
      command: ({ link, target, createParent }) => ({ path: link, target, createParent }),
      respond: emptyResponse,
    }),
  },
} satisfies CallDeclarations<SymlinkDeps>;
