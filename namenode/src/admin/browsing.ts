import { type Failure, isFailure } from '@rfs/base/failure';
import { failure, superuserRefusal } from '@rfs/protocol/exceptions';
import { type Callers, treeFor } from '../clients/index.js';
import {
  Access,
  type Caller,
  type ExplainedAccess,
  explainAccess,
  getAccess,
  getFileInfo,
  listOpenFiles,
} from '../namespace/index.js';
import { withRows } from '../runtime/index.js';
import { findKnown, type UsageDeps } from './usage.js';

/** What a caller may do with a path, by policies, its mode and its ACL. */
export interface Rights {
  readonly read: boolean;
  readonly write: boolean;
  readonly execute: boolean;
  /** dfs.permissions.allow.owner.set.quota */
  readonly ownersSetQuota: boolean;
}

/** Unlike `checkAccess`, this is no attempt that could be denied, so it is not in the audit log. */
export function readRights(
  deps: UsageDeps,
  caller: Caller,
  path: string,
  done: (found: Rights | Failure) => void,
): void {
  const read = (): void => {
    const tree = treeFor(deps, path);
    const probing = caller.unaudited();
    const reached = getFileInfo(tree, probing, path) ?? failure('FileNotFoundException', `Path not found: ${path}`);
    const may = (access: Access): boolean => getAccess(tree, probing, path, access) === true;
    const { ownersSetQuota } = deps.machine.limits;
    if (isFailure(reached)) done(reached);
    else done({ read: may(Access.READ), write: may(Access.WRITE), execute: may(Access.EXECUTE), ownersSetQuota });
  };
  withRows(deps.machine.misses, read, { fail: done });
}

export interface OpenFiles {
  /** As in HDFS, only superusers learn which client writes a file. */
  readonly files: readonly { readonly path: string; readonly client: string | null; readonly machine: string | null }[];
  /** False if the cluster has more open files than were looked at. */
  readonly complete: boolean;
}

const MAX_OPEN_FILES = 1000;

/** The files at or below a path that are being written, as far as the caller may know them. */
export function findOpenFiles(
  deps: UsageDeps,
  caller: Caller,
  below: string,
  done: (found: OpenFiles | Failure) => void,
): void {
  const prefix = below.replace(/\/*$/, '/');
  const find = (): void => {
    const open = listOpenFiles(deps.machine.tree, deps.machine.leases, MAX_OPEN_FILES);
    const paths = open.map(({ path }) => path).filter((path) => `${path}/`.startsWith(prefix));
    findKnown(deps, caller, paths, (known) => {
      if (isFailure(known)) return done(known);
      const files = open
        .filter(({ path }) => known.has(path))
        .map(({ path, holder, clientMachine }) =>
          caller.superuserByRight
            ? { path, client: holder, machine: clientMachine }
            : { path, client: null, machine: null },
        );
      done({ files, complete: open.length < MAX_OPEN_FILES });
    });
  };
  withRows(deps.machine.misses, find, { fail: done });
}

export interface AccessQuery {
  readonly user: string;
  readonly path: string;
  /** The IP address from which the user would call. */
  readonly address: string;
}

export interface UserAccess {
  readonly groups: string[];
  readonly actions: ExplainedAccess[];
}

/** What a user may do at a path, and why. Only superusers may ask about others. */
export function readAccess(
  deps: UsageDeps & { readonly callers: Callers },
  asker: Caller,
  { user, path, address }: AccessQuery,
  done: (found: UserAccess | Failure) => void,
): void {
  const explain = (caller: Caller): void => {
    const actions = explainAccess(treeFor(deps, path), caller.unaudited(), path);
    done(isFailure(actions) ? actions : { groups: [...caller.groups], actions });
  };
  const found = (caller: Caller | Failure): void =>
    isFailure(caller) ? done(caller) : withRows(deps.machine.misses, () => explain(caller), { fail: done });
  if (user === asker.user && (asker.superuser || address === asker.call.address || asker.call.address === ''))
    found(asker);
  else if (!asker.superuserByRight) done(superuserRefusal(asker.user));
  else deps.callers.resolveIdentity({ user, clientAddress: address }, 'access', found);
}
