import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { DfsInputStream, DfsOutputStream } from '@rfs/client/dfs';
import {
  assertSameBytes,
  pick,
  REPLICATION_FACTORS,
  randomBoundaryLength,
  randomFileContent,
  SNAPSHOTTABLE_DIRECTORY_PATH,
  WORKLOAD_DIRECTORIES,
  WorkloadCheckError,
} from './model.js';
import type { FileAccessAdapter } from './protocols.js';
import { errorFirstLine, type MixedWorkloadContext } from './run.js';

const MIN_FILES = 10;
const MAX_FILES = 30;
const OLD_STREAMS = 5;
const NOTHING = Buffer.alloc(0);

/** The operations that a user chooses from. One that is listed twice is twice as likely. */
const OPERATIONS = [
  ...(['create', 'create', 'append', 'append', 'truncate', 'truncate', 'concat', 'rename', 'remove'] as const),
  ...(['setReplication', 'setOwner', 'snapshot', 'read', 'readOldStream'] as const),
  ...(['writeBy', 'writeBy', 'writeBy', 'appendBy', 'appendBy', 'patchBy', 'readBy', 'readBy', 'readBy'] as const),
];

/** What a write that has failed may have left of a file. */
interface Outcomes {
  /** The file is a prefix of these bytes… */
  readonly whole: Buffer;
  /** …of at least this length. */
  readonly certainBytes: number;
  /** So many of them survive a power loss, even if the write fails. */
  readonly durableBytes: number;
}

/** The outcomes of a write of `bytes` behind `before`. */
function extending(before: Buffer, bytes: Buffer): Outcomes {
  return { whole: Buffer.concat([before, bytes]), certainBytes: before.length, durableBytes: before.length };
}

/** Changes and reads files, one call at a time, and keeps the model. Each operation gets the path of some file. */
export class WorkloadUser {
  private readonly run: MixedWorkloadContext;
  private readonly random: Random;
  private readonly protocols: readonly FileAccessAdapter[];
  private readonly streams: { path: string; bytes: Buffer; input: DfsInputStream }[] = [];
  private names = 0;

  constructor(run: MixedWorkloadContext, random: Random, protocols: readonly FileAccessAdapter[]) {
    this.run = run;
    this.random = random;
    this.protocols = protocols;
  }

  /** One random operation. Throws only a WorkloadCheckError. */
  async step(): Promise<void> {
    const { current } = this.run.model;
    const forced = current.length < MIN_FILES ? 'create' : current.length > MAX_FILES ? 'remove' : undefined;
    const operation = forced ?? pick(this.random, OPERATIONS);
    const path = current.length === 0 ? this.newPath() : pick(this.random, current);
    try {
      await this[operation](path);
    } catch (error) {
      if (error instanceof WorkloadCheckError) throw error;
      this.run.note(`${operation} failed`, `${path}: ${errorFirstLine(error)}`);
    }
    await this.run.pause(50);
  }

  private async create(other: string): Promise<void> {
    const { path, bytes } = this.newContent(other);
    const options = { overwrite: true, replication: pick(this.random, [2, 3, 3]) };
    await this.fill('create', path, NOTHING, bytes, (syncBlocks) =>
      this.run.dfs.create(path, { ...options, syncBlocks }),
    );
  }

  private async append(path: string): Promise<void> {
    const { dfs, model } = this.run;
    const newBlock = (await this.isStriped(path)) || this.random.below(4) === 0;
    await this.fill('append', path, model.bytesOf(path), this.appendix(), (syncBlocks) =>
      dfs.append(path, { newBlock, syncBlocks }),
    );
  }

  /** All protocols change one file in turn. After each of them, all must see the same bytes and length. */
  async writeInTurn(): Promise<void> {
    const { run, random, protocols } = this;
    const path = this.newPath();
    for (const writer of protocols) {
      await this.writeWith(writer, path, randomFileContent(random, randomBoundaryLength(random)));
      if (!run.model.files.has(path)) continue;
      await this.appendBy(path, writer);
      await this.patchBy(path);
      const bytes = run.model.bytesOf(path);
      for (const { name, read, lengthOf } of protocols) {
        assertSameBytes(`a read by ${name}`, path, await run.retrying(() => read(path)), bytes);
        const length = lengthOf === undefined ? bytes.length : await run.retrying(() => lengthOf(path));
        if (length !== bytes.length)
          throw new WorkloadCheckError(`${name} says that ${path} has ${length} bytes for ${bytes.length}`);
      }
    }
    run.note('written in turn', path);
  }

  private writeBy(other: string): Promise<void> {
    const { path, bytes } = this.newContent(other);
    return this.writeWith(pick(this.random, this.protocols), path, bytes);
  }

  private writeWith({ name, write }: FileAccessAdapter, path: string, bytes: Buffer): Promise<void> {
    return this.change(`write by ${name}`, path, { whole: bytes, certainBytes: 0, durableBytes: 0 }, () =>
      write(path, bytes),
    );
  }

  private async patchBy(path: string): Promise<void> {
    const { name, patch } = this.protocols.find((protocol) => protocol.patch) ?? {};
    if (patch === undefined) return;
    const [before, bytes] = [this.run.model.bytesOf(path), this.appendix()];
    const offset = this.random.below(before.length + 1);
    const whole = Buffer.concat([before.subarray(0, offset), bytes, before.subarray(offset + bytes.length)]);
    await this.change(`patch by ${name}`, path, { whole, certainBytes: 0, durableBytes: 0 }, () =>
      patch(path, offset, bytes),
    );
  }

  private async appendBy(path: string, { name, append } = pick(this.random, this.protocols)): Promise<void> {
    if (append === undefined) return;
    const [before, bytes] = [this.run.model.bytesOf(path), this.appendix()];
    await this.change(`append by ${name}`, path, extending(before, bytes), () => append(path, bytes));
  }

  private async truncate(path: string): Promise<void> {
    const { dfs, model } = this.run;
    const bytes = model.bytesOf(path);
    const length = Math.min(
      bytes.length,
      pick(this.random, [randomBoundaryLength(this.random), this.random.below(bytes.length + 1)]),
    );
    // If safe mode refuses a retry after a power cut, the first attempt may have been applied. A truncate can be repeated.
    const attempt = (): Promise<unknown> =>
      dfs.truncate(path, length).catch((error) => {
        if (!(error instanceof FailureError) || error.failure.code !== 'SafeModeException') throw error;
        return sleep(1000).then(attempt);
      });
    await attempt();
    model.files.set(path, bytes.subarray(0, length));
    this.run.note('truncate', `${path} to ${length}`);
    this.run.truncating = path;
    await this.run.awaitTruncate();
  }

  private async concat(path: string): Promise<void> {
    const { dfs, model } = this.run;
    const siblings = model.current.filter((each) => each !== path && parentOf(each) === parentOf(path));
    if (siblings.length === 0) return;
    const source = pick(this.random, siblings);
    await dfs.concat(path, [source]);
    model.files.set(path, Buffer.concat([model.bytesOf(path), model.bytesOf(source)]));
    model.files.delete(source);
    this.run.note('concat', `${path} ${source}`);
  }

  private async rename(path: string): Promise<void> {
    const { dfs, model } = this.run;
    const to = this.newPath();
    await dfs.rename2(path, to);
    model.files.set(to, model.bytesOf(path));
    model.files.delete(path);
    this.run.note('rename', `${path} ${to}`);
  }

  private async remove(path: string): Promise<void> {
    if (!(await this.run.dfs.delete(path, false))) throw new WorkloadCheckError(`${path} was not there to be deleted`);
    this.run.model.files.delete(path);
    this.run.note('remove', path);
  }

  private async setReplication(path: string): Promise<void> {
    await this.run.dfs.setReplication(path, pick(this.random, REPLICATION_FACTORS));
    this.run.note('setReplication', path);
  }

  /** Only replicas of one owner are shared. */
  private async setOwner(path: string): Promise<void> {
    await this.run.dfs.setOwner(path, pick(this.random, [this.run.dfs.user, 'alice']), undefined);
    this.run.note('setOwner', path);
  }

  /** Takes a snapshot or deletes one. There are at most two. */
  private async snapshot(): Promise<void> {
    const { dfs, model } = this.run;
    const removes = model.snapshots.length > this.random.below(2);
    const name = removes ? pick(this.random, model.snapshots) : `s${this.names++}`;
    await dfs.snapshots[removes ? 'remove' : 'create'](SNAPSHOTTABLE_DIRECTORY_PATH, name);
    model[removes ? 'removeSnapshot' : 'addSnapshot'](name);
    this.run.note(removes ? 'delete snapshot' : 'create snapshot', name);
  }

  private async read(): Promise<void> {
    const [path, bytes] = pick(this.random, [...this.run.model.files]);
    assertSameBytes('a read', path, await this.run.read(path), bytes);
    this.run.note('read', path);
  }

  private async readBy(): Promise<void> {
    const { name, read } = pick(this.random, this.protocols);
    const [path, bytes] = pick(this.random, [...this.run.model.files]);
    assertSameBytes(`a read by ${name}`, path, await read(path), bytes);
    this.run.note(`read by ${name}`, path);
  }

  /** Opens a stream, and reads one that has stayed open across conversions, moves and compressions. */
  private async readOldStream(path: string): Promise<void> {
    const { dfs, model } = this.run;
    this.streams.push({ path, bytes: model.bytesOf(path), input: await dfs.open(path) });
    const [old] = this.streams.splice(this.random.below(OLD_STREAMS), 1);
    if (old === undefined || model.bytesOf(old.path) !== old.bytes) return;
    const into = Buffer.alloc(old.bytes.length);
    assertSameBytes('an old stream', old.path, into.subarray(0, await old.input.read(0, into)), old.bytes);
    this.run.note('read of an old stream', old.path);
  }

  /** Writes with the project's client: with or without SYNC_BLOCK, hflush or hsync, and sometimes without a close. */
  private fill(
    what: string,
    path: string,
    before: Buffer,
    bytes: Buffer,
    open: (syncBlocks: boolean) => Promise<DfsOutputStream>,
  ): Promise<void> {
    const { random } = this;
    const syncBlocks = random.below(3) === 0;
    const outcomes = { ...extending(before, bytes) };
    return this.change(what, path, outcomes, async () => {
      const out = await open(syncBlocks);
      try {
        const first = random.below(bytes.length + 1);
        await out.write(bytes.subarray(0, first));
        if (random.below(2) === 0) {
          const syncs = random.below(2) === 0;
          await (syncs ? out.hsync() : out.hflush());
          // As in HDFS, a flush promises nothing for a striped file.
          const isPromised = !(await this.isStriped(path));
          if (isPromised) outcomes.certainBytes += first;
          if (isPromised && syncs) outcomes.durableBytes += first;
          await sleep(random.below(1000));
        }
        await out.write(bytes.subarray(first));
        if (random.below(8) === 0) throw new Error('the writer gives up');
        await out.close();
      } catch (error) {
        out.abort();
        throw error;
      }
    });
  }

  /** Runs a write. If it fails, recovers the lease, checks what is left, and takes that into the model. */
  private async change(what: string, path: string, outcomes: Outcomes, write: () => Promise<unknown>): Promise<void> {
    const { run } = this;
    const before = run.model.files.get(path);
    try {
      await write();
      run.model.files.set(path, outcomes.whole);
      return run.note(what, `${path}, ${outcomes.whole.length} bytes`);
    } catch (error) {
      run.note(`${what} failed`, `${path}: ${errorFirstLine(error)}`);
    }
    // A power cut from now on ends this check with an error, and then has its own.
    run.interrupted = { path, ...outcomes };
    if (run.isAfterPowerCut) return;
    await this.checkFailedWrite(path, before, outcomes);
    run.interrupted = undefined;
  }

  private async checkFailedWrite(path: string, before: Buffer | undefined, outcomes: Outcomes): Promise<void> {
    const { run } = this;
    if ((await run.retrying(() => run.dfs.getFileInfo(path))) === undefined) {
      if (before !== undefined || outcomes.certainBytes > 0)
        throw new WorkloadCheckError(`${path} is gone after a write has failed`);
      return;
    }
    await run.recoverLease(path);
    const got = await run.read(path);
    if (run.isAfterPowerCut) throw new Error('the power was cut');
    const prefix = outcomes.whole.subarray(0, Math.max(outcomes.certainBytes, got.length));
    const isUntouched = before?.equals(got) === true && outcomes.certainBytes === 0;
    if (!isUntouched) assertSameBytes('a read after lease recovery', path, got, prefix);
    if (!isUntouched) run.model.files.set(path, got);
  }

  /** Often the content of another file, so that there is something to deduplicate. Sometimes it replaces that file. */
  private newContent(other: string): { path: string; bytes: Buffer } {
    const { random } = this;
    const copied = random.below(2) === 0 ? this.run.model.files.get(other) : undefined;
    return {
      path: random.below(4) === 0 ? other : this.newPath(),
      bytes: copied ?? randomFileContent(random, randomBoundaryLength(random)),
    };
  }

  private appendix(): Buffer {
    return randomFileContent(this.random, randomBoundaryLength(this.random) >> 1);
  }

  private newPath(): string {
    return `${pick(this.random, WORKLOAD_DIRECTORIES)}/f${this.names++}`;
  }

  private async isStriped(path: string): Promise<boolean> {
    return (await this.run.dfs.getFileInfo(path))?.isErasureCoded === true;
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
