import { RfsMismatchKindProto as Kind, type RfsMismatchProto } from '@rfs/protocol/messages';
import type { ListedInode } from '../../generated/federation.js';
import { type Federation, overlap } from '../../namespace/index.js';
import { runAll, type Task } from '../../runtime/index.js';
import type { Groups } from './groups.js';

/** A group that answers, as `Groups.ask` names it. */
export type Contact = Parameters<Groups['ask']>[0];

export interface OutdatedGroup {
  readonly contact: Contact;
  /** By its own table, and by the newest one. */
  readonly old: Federation;
  readonly wanted: Federation;
}

/** The directories that have got entries in an outdated group, which it does not have. */
export function missingIn({ old, wanted }: OutdatedGroup): RfsMismatchProto[] {
  const { self, part } = wanted;
  const missing = [...wanted.shared.values()].filter(({ id, components, ranges, renamedEpoch }) => {
    const own = ranges.filter(({ owner }) => owner === self);
    const before = old.shared.get(id)?.ranges;
    const isGained = before
      ? before.some((range) => range.owner !== self && own.some((each) => overlap(each, range)))
      : old.ownerOf(components) !== self;
    return own.length > 0 && (isGained || renamedEpoch > old.epoch);
  });
  return missing.map(({ path }) => ({ kind: Kind.MISSING, nameservice: part.name, path }));
}

/**
 * Reads all entries of an outdated group, and asks `others` for each. Returns those that it must give up, by inode id, but none
 * that is in such a directory.
 */
export function* surplusIn(
  groups: Groups,
  { contact, wanted }: OutdatedGroup,
  others: readonly Contact[],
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
    const page = yield* groups.ask(contact, 'inodePage', { from });
    from = page.next && Uint8Array.from(page.next);
    const inodes = page.inodes.filter(({ id }) => !wanted.shared.has(id));
    const answers = yield* runAll(others.map((other) => groups.ask(other, 'findInodes', { inodes })));
    const kept = new Map(answers.flatMap(({ found }) => found.map(({ id, path }) => [id, path])));
    const given = inodes.filter((inode) => kept.has(inode.id) || isForeign(inode) || directories.has(inode.parent));
    for (const { id, isDirectory } of given) if (isDirectory) directories.add(id);
    const topmost = given.filter(({ parent }) => !directories.has(parent));
    for (const { id, parent } of topmost) parents.set(id, parent);
    const asked = topmost.map((inode) => ({ ...inode, blockId: undefined }));
    for (const { id, path = `the deleted inode ${id}` } of (yield* groups.ask(contact, 'findInodes', { inodes: asked }))
      .found) {
      const kind = kept.has(id) ? Kind.DOUBLED : Kind.DROPPED;
      surplus.set(id, { kind, nameservice: wanted.part.name, path, keptPath: kept.get(id) });
    }
  } while (from !== undefined);
  // After a rename, the entries of a directory may come before its own.
  for (const [id, parent] of parents) if (directories.has(parent)) surplus.delete(id);
  return surplus;
}

/**
 * The entries below those of `surplusIn` that none of `others` has. They are given up with their directory, so their only copy is
 * lost. This reads all entries again, because an entry may come before the directories above it.
 */
export function* droppedBelow(
  groups: Groups,
  { contact, wanted }: OutdatedGroup,
  others: readonly Contact[],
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
    const page = yield* groups.ask(contact, 'inodePage', { from });
    from = page.next && Uint8Array.from(page.next);
    const listed = page.inodes.filter(({ id }) => !wanted.shared.has(id) && !surplus.has(id));
    const own = yield* groups.ask(contact, 'findInodes', {
      inodes: listed.map((each) => ({ ...each, blockId: undefined })),
    });
    const paths = new Map(
      own.found.flatMap(({ id, path }) => (path !== undefined && isBelowTop(path) ? [[id, path]] : [])),
    );
    const inodes = listed.filter(({ id }) => paths.has(id));
    const answers = yield* runAll(others.map((other) => groups.ask(other, 'findInodes', { inodes })));
    for (const { found } of answers) for (const { id } of found) paths.delete(id);
    for (const path of paths.values()) dropped.push({ kind: Kind.DROPPED, nameservice: wanted.part.name, path });
  } while (from !== undefined);
  return dropped;
}
