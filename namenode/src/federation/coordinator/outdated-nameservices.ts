import { RfsMismatchKindProto as Kind, type RfsMismatchProto } from '@rfs/protocol/messages';
import type { ListedInode } from '../../generated/federation.js';
import { type FederationState, hashRangesOverlap } from '../../namespace/index.js';
import { runAllTasks, type Task } from '../../runtime/index.js';
import type { NameserviceSynchronizer } from './nameservice-synchronizer.js';

/** A responding nameservice, in the form that `NameserviceSynchronizer.request` accepts. */
export type NameserviceContact = Parameters<NameserviceSynchronizer['request']>[0];

export interface OutdatedNameservice {
  readonly contact: NameserviceContact;
  /** The federation according to the nameservice's own mount table (`old`) and to the newest one (`wanted`). */
  readonly old: FederationState;
  readonly wanted: FederationState;
}

/** The directories in which an outdated nameservice lacks entries that the newest mount table assigns to it. */
export function findDirectoriesMissingEntries({ old, wanted }: OutdatedNameservice): RfsMismatchProto[] {
  const { self, participation } = wanted;
  const missing = [...wanted.shared.values()].filter(({ id, components, ranges, renamedEpoch }) => {
    const own = ranges.filter(({ owner }) => owner === self);
    const before = old.shared.get(id)?.ranges;
    const isGained = before
      ? before.some((range) => range.owner !== self && own.some((each) => hashRangesOverlap(each, range)))
      : old.ownerOf(components) !== self;
    return own.length > 0 && (isGained || renamedEpoch > old.epoch);
  });
  return missing.map(({ path }) => ({ kind: Kind.MISSING, nameservice: participation.name, path }));
}

/**
 * Scans all entries of an outdated nameservice, and looks each one up in `others`. Returns, by inode id, the topmost
 * entries that the nameservice must give up; their descendants are omitted.
 */
export function* findSurplusNameserviceEntries(
  groups: NameserviceSynchronizer,
  { contact, wanted }: OutdatedNameservice,
  others: readonly NameserviceContact[],
): Task<Map<number, RfsMismatchProto>> {
  const surplus = new Map<number, RfsMismatchProto>();
  const parents = new Map<number, number>();
  const directories = new Set<number>();
  const isForeign = ({ parent, name }: ListedInode): boolean => {
    const directory = wanted.shared.get(parent);
    return directory !== undefined && (directory.children.has(name) || wanted.isForeign(directory, name));
  };
  let from: Uint8Array | undefined;
  do {
    const page = yield* groups.request(contact, 'inodePage', { from });
    from = page.next && Uint8Array.from(page.next);
    const inodes = page.inodes.filter(({ id }) => !wanted.shared.has(id));
    const responses = yield* runAllTasks(others.map((other) => groups.request(other, 'findInodes', { inodes })));
    const kept = new Map(responses.flatMap(({ found }) => found.map(({ id, path }) => [id, path])));
    const given = inodes.filter((inode) => kept.has(inode.id) || isForeign(inode) || directories.has(inode.parent));
    for (const { id, isDirectory } of given) if (isDirectory) directories.add(id);
    const topmost = given.filter(({ parent }) => !directories.has(parent));
    for (const { id, parent } of topmost) parents.set(id, parent);
    const requested = topmost.map((inode) => ({ ...inode, blockId: undefined }));
    for (const { id, path = `the deleted inode ${id}` } of (yield* groups.request(contact, 'findInodes', {
      inodes: requested,
    })).found) {
      const kind = kept.has(id) ? Kind.DOUBLED : Kind.DROPPED;
      surplus.set(id, { kind, nameservice: wanted.participation.name, path, keptPath: kept.get(id) });
    }
  } while (from !== undefined);
  // After a rename, a directory's children may be listed before the directory itself.
  for (const [id, parent] of parents) if (directories.has(parent)) surplus.delete(id);
  return surplus;
}

/**
 * The descendants of the entries from `findSurplusNameserviceEntries` that none of `others` has. They are dropped with their directory, so
 * their only copy is lost. Scans all entries again, because an entry may be listed before its ancestors.
 */
export function* findDescendantsLostInRecovery(
  groups: NameserviceSynchronizer,
  { contact, wanted }: OutdatedNameservice,
  others: readonly NameserviceContact[],
  surplus: ReadonlyMap<number, RfsMismatchProto>,
): Task<RfsMismatchProto[]> {
  const dropped: RfsMismatchProto[] = [];
  if (surplus.size === 0) return dropped;
  const tops = new Set([...surplus.values()].map(({ path }) => path));
  const isBelowTop = (path: string): boolean => {
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1))
      if (tops.has(path.slice(0, end))) return true;
    return false;
  };
  let from: Uint8Array | undefined;
  do {
    const page = yield* groups.request(contact, 'inodePage', { from });
    from = page.next && Uint8Array.from(page.next);
    const listed = page.inodes.filter(({ id }) => !wanted.shared.has(id) && !surplus.has(id));
    const own = yield* groups.request(contact, 'findInodes', {
      inodes: listed.map((each) => ({ ...each, blockId: undefined })),
    });
    const paths = new Map(
      own.found.flatMap(({ id, path }) => (path !== undefined && isBelowTop(path) ? [[id, path]] : [])),
    );
    const inodes = listed.filter(({ id }) => paths.has(id));
    const responses = yield* runAllTasks(others.map((other) => groups.request(other, 'findInodes', { inodes })));
    for (const { found } of responses) for (const { id } of found) paths.delete(id);
    for (const path of paths.values())
      dropped.push({ kind: Kind.DROPPED, nameservice: wanted.participation.name, path });
  } while (from !== undefined);
  return dropped;
}
