import type { Random } from '@rfs/base/env';
import { isFailure } from '@rfs/base/failure';
import * as fc from 'fast-check';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { AclChange } from '../../generated/command.js';
import { type NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import { CommandKind, type CommandMessage, getFileForWriting } from '../index.js';
import { type Directory, type Inode, InodeKind, pathOf } from '../inodes/inode.js';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import { randomCommand, randomCommandMessage } from './random-commands.fixture.js';

const NAMES = ['a', 'b', 'c', 'd'];
const USERS: readonly TestUserName[] = ['root', 'root', 'root', 'alice'];
const STORAGE_POLICIES = [0, 2, 5, 7, 10, 12];
const EC_POLICY = 'RS-6-3-1024k';
const BLOCK_BYTES = 1 << 20;
const STORAGES = Array.from({ length: 9 }, (_, at) => ({ datanodeUuid: `dn${at}`, storageId: `DS${at}` }));

/**
 * Runs commands on the paths that exist at the time, so that most succeed and the tree gets a long history. Each history
 * has its own frequencies of the steps (swarm testing; Groce et al., 2012).
 */
export class RandomHistory {
  /** The reply or refusal of each command. */
  readonly results: unknown[] = [];
  private readonly harness: NamespaceHarness;
  private readonly random: Random;
  private readonly steps: (() => void)[];
  private live: Inode[] = [];
  private retained: Inode[] = [];
  /** Sends an earlier call again. */
  private readonly retries: (() => void)[] = [];

  constructor(harness: NamespaceHarness, random: Random) {
    this.harness = harness;
    this.random = random;
    this.steps = [...this.treeSteps(), ...this.fileSteps(), ...this.snapshotSteps(), ...this.otherSteps()].flatMap(
      ([weight, step]) => new Array(weight * this.pick([1, 1, 2, 6])).fill(step),
    );
  }

  /** Runs one command, or the few commands of one operation. */
  step(): void {
    const { tree } = this.harness.machine;
    this.live = this.inodesFrom(tree.root());
    this.retained = this.inodesFrom(tree.retainedRoot()).slice(1);
    this.pick(this.steps)();
  }

  private treeSteps(): [weight: number, step: () => void][] {
    const rename = () => ({ source: this.path(), destination: this.newPath() });
    return [
      [8, () => this.run(CommandKind.MKDIRS, { path: this.newPath() + this.pick(['', '/a', '/b/c']), mode: 0o777 })],
      [1, () => this.run(CommandKind.CREATE_SYMLINK, { path: this.newPath(), target: '/a', createParent: true })],
      [3, () => this.run(CommandKind.RENAME, rename())],
      [3, () => this.run(CommandKind.RENAME2, { ...rename(), overwrite: true })],
      [8, () => this.run(CommandKind.DELETE, { path: this.path(), recursive: this.pick([false, true]) })],
      [2, () => this.run(CommandKind.UNDELETE, { path: this.newPath(), inodeId: this.retainedId() })],
      [
        2,
        () =>
          this.run(CommandKind.PURGE_DELETED, {
            entries: [{ inodeId: this.retainedId(), below: this.pick(['', '', 'a']) }],
          }),
      ],
      [2, () => this.run(CommandKind.PURGE, { limit: this.pick([1, 3, 100]) })],
      [1, () => this.run(CommandKind.SET_PERMISSION, { path: this.path(), mode: this.pick([0o777, 0o1777, 0o755]) })],
      [
        1,
        () =>
          this.run(CommandKind.SET_OWNER, {
            path: this.path(),
            owner: this.pick(USERS),
            group: this.pick(['staff', 'users']),
          }),
      ],
      [2, () => this.run(CommandKind.SET_STORAGE_POLICY, { path: this.path(), policyId: this.pick(STORAGE_POLICIES) })],
      [
        1,
        () =>
          this.run(CommandKind.SET_EC_POLICY, {
            path: this.directory(),
            name: this.pick([undefined, 'replication', EC_POLICY]),
          }),
      ],
      [
        1,
        () =>
          this.run(CommandKind.SET_XATTR, {
            path: this.path(),
            namespace: 0,
            name: this.pick(NAMES),
            flags: 3,
            limit: 9,
          }),
      ],
      [1, () => this.changeAcl()],
      [2, () => this.setQuota()],
    ];
  }

  private fileSteps(): [weight: number, step: () => void][] {
    return [
      [6, () => this.create()],
      [2, () => this.write(this.file())],
      [2, () => this.reopen(this.file())],
      [2, () => this.recoverLease()],
      [1, () => this.run(CommandKind.SET_REPLICATION, { path: this.file(), replication: this.pick([1, 2, 3]) })],
      [1, () => this.run(CommandKind.CONCAT, { target: this.file(), sources: [this.file()] })],
    ];
  }

  private snapshotSteps(): [weight: number, step: () => void][] {
    const { snapshots } = this.harness.machine.tree;
    const root = () => this.inode(({ id }) => snapshots.isRoot(id));
    const create = (directory: Inode): void => {
      const captureOpenFiles = this.random.below(4) === 0;
      this.run(CommandKind.CREATE_SNAPSHOT, { path: pathOf(directory), name: `s${snapshots.last}`, captureOpenFiles });
    };
    const remove = (directory: Inode, position: number): void => {
      const name = snapshots.of(directory.id)[position]?.name ?? 'none';
      this.run(CommandKind.DELETE_SNAPSHOT, { path: pathOf(directory), name });
    };
    const kept = this.pick([1, 1, 2, 4]);
    const rotate = (directory: Inode): void => {
      create(directory);
      for (let count = snapshots.of(directory.id).length; count > kept; count--) remove(directory, 0);
    };
    return [
      [2, () => this.run(CommandKind.ALLOW_SNAPSHOT, { path: this.directory() })],
      [1, () => this.run(CommandKind.DISALLOW_SNAPSHOT, { path: pathOf(root()) })],
      [4, () => rotate(root())],
      [1, () => remove(root(), this.random.below(kept))],
    ];
  }

  private otherSteps(): [weight: number, step: () => void][] {
    const { harness } = this;
    const { limits } = harness.machine;
    return [
      [
        1,
        () =>
          this.run(CommandKind.CONFIGURE, {
            ...limits,
            deleteRetentionMs: this.pick([0, 1000]),
            eventBytes: this.pick([0, 1e6]),
          }),
      ],
      [1, () => harness.term++],
      [2, () => this.retries.length > 0 && this.pick(this.retries)()],
      [4, () => this.runAnyCommand()],
    ];
  }

  /** A command of any kind, which may be invalid. */
  private runAnyCommand(): void {
    const command = randomCommand.generate(new fc.Random(xoroshiro128plus(this.random.uint32())), undefined).value;
    const message = 'path' in command.message ? { ...command.message, path: this.path() } : command.message;
    this.run(command.kind, randomCommandMessage(this.harness, { ...command, message }));
    if (this.harness.machine.state.safeMode) this.run(CommandKind.SET_SAFE_MODE, { on: false });
  }

  private changeAcl(): void {
    const entries = [{ scope: this.pick([0, 1]), type: 0, access: this.pick([5, 7]), name: 'alice' }];
    this.run(CommandKind.CHANGE_ACL, { path: this.path(), change: this.pick(Object.values(AclChange)), entries });
  }

  private setQuota(): void {
    const quota = this.pick([
      { namespaceQuota: this.pick([-1, 10, 100]) },
      { spaceQuotaBytes: this.pick([-1, 10 * BLOCK_BYTES, 200 * BLOCK_BYTES]), storageType: this.pick([0, 1, 2, 3]) },
    ]);
    this.run(CommandKind.SET_QUOTA, { path: this.directory(), ...quota });
  }

  private create(): void {
    const path = this.newPath();
    const options = { mode: 0o666, flags: 3, createParent: true, replication: 3, blockSizeBytes: BLOCK_BYTES };
    this.run(CommandKind.CREATE, { path, clientName: this.pick(NAMES), ...options });
    for (let count = this.random.below(4); count > 0; count--) this.write(path, count === 1);
  }

  /** Adds a block to an open file, or closes the file. */
  private write(path: string, closes = this.pick([false, true])): void {
    const file = this.describe(path);
    if (!file?.holder) return;
    const last = file.last && { ...file.last, lengthBytes: closes ? file.last.lengthBytes || 100 : BLOCK_BYTES };
    const message = { path, fileId: 0, clientName: file.holder, minimal: [file.before ?? [], last ?? []].flat() };
    if (closes) this.run(CommandKind.COMPLETE, { ...message, last });
    else this.run(CommandKind.ADD_BLOCK, { ...message, previous: last, targets: STORAGES });
  }

  private reopen(path: string): void {
    const block = this.describe(path)?.last;
    const message = { path, clientName: 'c', storages: STORAGES };
    if (this.pick([false, true]))
      this.run(CommandKind.APPEND, { ...message, flags: 4, lastBlock: block, sufficientlyReplicated: true });
    else this.run(CommandKind.TRUNCATE, { ...message, block, newLengthBytes: this.pick([0, 50, BLOCK_BYTES]) });
  }

  /** Recovers the lease of an open file, which may have been deleted. */
  private recoverLease(): void {
    const { machine } = this.harness;
    const open = [...this.live, ...this.retained].filter(({ id }) => machine.leases.holderOf(id) !== undefined);
    if (open.length === 0) return;
    const file = this.pick(open);
    this.run(CommandKind.RELEASE_LEASE, { inodeId: file.id, minimal: [], reported: STORAGES });
    const block = this.describe(pathOf(file))?.last;
    if (block === undefined) return;
    const recovered = { newStamp: machine.state.lastStamp, newLengthBytes: 50, closeFile: true, deleteBlock: false };
    this.run(CommandKind.COMMIT_BLOCK_SYNCHRONIZATION, { block, inodeId: file.id, storages: STORAGES, ...recovered });
  }

  /** The lease holder and the last two blocks of a file. */
  private describe(path: string) {
    const file = getFileForWriting(this.harness.machine.tree, testCallerOf('root'), path, 0);
    if (file === undefined || isFailure(file)) return undefined;
    const [before, last] = [file.before, file.last].map((row) => row && { ...row, blockId: row.id });
    return { holder: file.holder, before, last };
  }

  private run<K extends CommandKind>(kind: K, message: CommandMessage<K>): void {
    const { harness, random, results } = this;
    const user = this.pick(USERS);
    const header = { clientId: new Uint8Array(16).fill(random.below(3)), callId: random.below(2 ** 31) };
    const send = (attempt: number) => results.push(harness.run(user, kind, message, { ...header, attempt }));
    harness.timeMs += random.below(8000);
    send(0);
    if (kind !== CommandKind.SET_SAFE_MODE) this.retries.push(() => send(random.below(3)));
  }

  private inodesFrom(root: Directory | undefined): Inode[] {
    const { tree } = this.harness.machine;
    const found: Inode[] = root === undefined ? [] : [root];
    for (const parent of found) {
      if (parent.kind !== InodeKind.DIRECTORY || parent.childCount === 0) continue;
      const [from, to] = [tree.keys.from(TablePrefix.ENTRIES, parent.id), tree.keys.to(TablePrefix.ENTRIES, parent.id)];
      tree.store.range(from, to, (key, value) => found.push(tree.peek(parent, entryNameInRowKey(key), value)) > 0);
    }
    return found;
  }

  /** An inode that matches, or any inode if none does. */
  private inode(matches: (inode: Inode) => boolean): Inode {
    const matching = this.live.filter(matches);
    return this.pick(matching.length > 0 ? matching : this.live);
  }

  private path(): string {
    return pathOf(this.pick(this.live));
  }

  private file(): string {
    return pathOf(this.inode(({ kind }) => kind === InodeKind.FILE));
  }

  private directory(): string {
    return pathOf(this.inode(({ kind }) => kind === InodeKind.DIRECTORY));
  }

  private newPath(): string {
    return `${this.directory()}/${this.pick(NAMES)}`.replace('//', '/');
  }

  private retainedId(): number {
    const deleted = this.retained.filter(({ parent }) => parent?.parent === null);
    return this.pick(deleted.length > 0 ? deleted : this.live).id;
  }

  private pick<T>(values: readonly T[]): T {
    return values[this.random.below(values.length)] as T;
  }
}
