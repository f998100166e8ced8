import { type Failure, isFailure } from '@rfs/base/failure';
import { aclFromProto, aclToProto } from '@rfs/protocol/attributes';
import { type ExceptionCode, failure } from '@rfs/protocol/exceptions';
import type { AclEntryProto } from '@rfs/protocol/messages';
import type { RequestOf, ResponseOf } from '@rfs/protocol/service';
import { AclChange, CommandKind, getAclStatus, type StateMachine } from '../../namespace/index.js';
import {
  attributeChangeCallTraits,
  type CallDeclarations,
  liveOrSnapshotTreeFor,
  pathReadCallTraits,
} from '../call-declaration.js';
import type { ClientCallConfig } from '../config.js';
import { createCommandHandler, type MutatingCallDeps, type SingleCommandCall } from '../single-command-call.js';

export interface AclDeps extends MutatingCallDeps {
  readonly machine: StateMachine;
  readonly config: ClientCallConfig;
}

type AclMethod = 'modifyAclEntries' | 'removeAclEntries' | 'removeDefaultAcl' | 'removeAcl' | 'setAcl';

/** FSDirAclOp.checkAclsConfigFlag */
export function checkAclsEnabled({ config }: Pick<AclDeps, 'config'>): Failure<ExceptionCode> | undefined {
  if (config.aclsEnabled) return undefined;
  return failure(
    'AclException',
    'The ACL operation has been rejected.  Support for ACLs has been disabled by setting ' +
      'dfs.namenode.acls.enabled to false.',
  );
}

function change<M extends AclMethod>(
  kind: AclChange,
  what: string,
  entriesOf: (request: RequestOf<M>) => readonly AclEntryProto[],
) {
  const simple: SingleCommandCall<M, typeof CommandKind.CHANGE_ACL, AclDeps> = {
    kind: CommandKind.CHANGE_ACL,
    what: ({ src }) => `${what}${src}`,
    check: (_request, deps) => checkAclsEnabled(deps),
    command: (request) => ({
      path: request.src,
      change: kind,
      entries: aclFromProto(entriesOf(request)),
    }),
    respond: () => ({}) as ResponseOf<M>,
  };
  return createCommandHandler(simple);
}

const none = (): [] => [];

/** Access control lists (FSDirAclOp). */
export const aclCalls = {
  getAclStatus: {
    ...pathReadCallTraits('getAclStatus'),
    handler: (deps, request, _context, caller, sink) => {
      const found =
        checkAclsEnabled(deps) ?? getAclStatus(liveOrSnapshotTreeFor(deps, request.src), caller, request.src);
      if (isFailure(found)) {
        sink.fail(found);
        return;
      }
      const { owner, group, mode } = found;
      const entries = aclToProto(found.entries);
      sink.reply({ result: { owner, group, sticky: (mode & 0o1000) !== 0, entries, permission: { perm: mode } } });
    },
  },
  modifyAclEntries: {
    ...attributeChangeCallTraits('modifyAclEntries'),
    handler: change(AclChange.MODIFY, 'Cannot modify ACL entries on ', ({ aclSpec }) => aclSpec),
  },
  removeAclEntries: {
    ...attributeChangeCallTraits('removeAclEntries'),
    handler: change(AclChange.REMOVE_ENTRIES, 'Cannot remove ACL entries on ', ({ aclSpec }) => aclSpec),
  },
  removeDefaultAcl: {
    ...attributeChangeCallTraits('removeDefaultAcl'),
    handler: change(AclChange.REMOVE_DEFAULT, 'Cannot remove default ACL entries on ', none),
  },
  removeAcl: {
    ...attributeChangeCallTraits('removeAcl'),
    handler: change(AclChange.REMOVE, 'Cannot remove ACL on ', none),
  },
  setAcl: {
    ...attributeChangeCallTraits('setAcl'),
    handler: change(AclChange.REPLACE, 'Cannot set ACL on ', ({ aclSpec }) => aclSpec),
  },
} satisfies CallDeclarations<AclDeps>;
