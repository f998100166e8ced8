import { parseCounter, ROOT_GROUP } from '@rfs/base/ids';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import type { LocateRequestProto } from '../../generated/federation.js';
import {
  type FederationState,
  federatedRenameTargetPath,
  type PathDependencyScope,
  splitPath,
} from '../../namespace/index.js';
import { callTraitsOf, type ScatterGatherMethod } from '../../routing/index.js';
import {
  directoryScatterGatherHandler,
  filesystemScatterGatherHandler,
  type ScatterGatherHandler,
} from './scatter-gather-handlers.js';

/** The routing decision for a call. */
export type CallRoutingPlan =
  /** Served by whichever nameservice received the call. */
  | { readonly kind: 'ANY' }
  /** Served by `owner`. `path` is undefined for state that is not in the tree. */
  | {
      readonly kind: 'OWNER';
      readonly owner: number;
      readonly path?: readonly string[];
      readonly reach: PathDependencyScope;
    }
  /** The call changes several nameservices. */
  | { readonly kind: 'COORDINATOR'; readonly path: readonly string[]; readonly destination?: readonly string[] }
  | {
      readonly kind: 'GATHER';
      readonly gathering: ScatterGatherHandler;
      readonly path: readonly string[];
      readonly reach: PathDependencyScope;
    }
  /** The call references an inode or a block whose nameservice is unknown. `hint` is the most likely nameservice. */
  | { readonly kind: 'LOCATE'; readonly query: LocateRequestProto; readonly hint: number | undefined };

/** The path of an inode or of a block's file; undefined if it is not known. */
export type InodePathFinder = (query: LocateRequestProto) => string | undefined;

const ANY: CallRoutingPlan = { kind: 'ANY' };

/** Routes a call according to the mount table. */
export function planCallRouting(
  federation: FederationState,
  find: InodePathFinder,
  method: ClientMethod,
  request: unknown,
): CallRoutingPlan {
  const { target: targetOf } = callTraitsOf(method);
  if (targetOf === 'ANY') return ANY;
  if (targetOf === 'ROOT' || targetOf === 'SHARED') return { kind: 'OWNER', owner: ROOT_GROUP, reach: 'ENTRY' };
  if (targetOf === 'ALL') {
    return {
      kind: 'GATHER',
      gathering: filesystemScatterGatherHandler(method as ScatterGatherMethod, request),
      path: [],
      reach: 'SUBTREE',
    };
  }
  const target = targetOf(request);
  const { inodeId, blockId, reach } = target;
  const isById = inodeId !== undefined || blockId !== undefined;
  const text = isById ? find({ inodeId, blockId }) : target.path;
  if (text === undefined) {
    const hint = target.path === undefined ? undefined : federation.ownerOf(splitPath(target.path));
    return { kind: 'LOCATE', query: { inodeId, blockId }, hint };
  }
  const path = realPath(text, find);
  if ('kind' in path) return path;
  const shared = federation.sharedAt(path);
  const owner = federation.ownerOf(path, reach);
  if (method === 'rename' || method === 'rename2') {
    const named = realPath((request as RequestOf<'rename'>).dst, find);
    if ('kind' in named) return named.kind === 'LOCATE' ? named : { kind: 'OWNER', owner, path, reach };
    const destination = federatedRenameTargetPath(federation, path, named, method === 'rename');
    const leavesGroup = federation.sharedAt(destination) === undefined && federation.ownerOf(destination) !== owner;
    if (shared === undefined ? leavesGroup : path.length > 0) return { kind: 'COORDINATOR', path, destination: named };
  } else if (method === 'delete' && shared?.parent !== undefined) return { kind: 'COORDINATOR', path };
  const hasParts = shared !== undefined && (!shared.isUndivided || method === 'rfsListDeleted');
  const gathering = hasParts ? directoryScatterGatherHandler(method, request, shared) : undefined;
  return gathering === undefined ? { kind: 'OWNER', owner, path, reach } : { kind: 'GATHER', gathering, path, reach };
}

/**
 * Resolves `/.reserved/raw` and `/.reserved/.inodes` to real path components. Returns a plan if that is not possible
 * here.
 */
function realPath(text: string, find: InodePathFinder): readonly string[] | CallRoutingPlan {
  // Any nameservice rejects a relative path.
  if (!text.startsWith('/')) return ANY;
  const components = splitPath(text);
  if (components[0] !== '.reserved') return components;
  const [, kind, id = '', ...below] = components;
  if (kind === 'raw')
    return id === '.reserved' && below[0] === '.inodes'
      ? realPath(`/${id}/${below.join('/')}`, find)
      : components.slice(2);
  if (kind !== '.inodes' || parseCounter(id.replace(/^\+/, '')) === undefined) return components;
  const query = { inodeId: Number(id) };
  const found = find(query);
  if (found === undefined) return { kind: 'LOCATE', query, hint: undefined };
  return below[0] === '..' ? splitPath(found).slice(0, -1) : [...splitPath(found), ...below];
}
