import type { CommandKind, CommandMessage, CommandKind as Kind } from '@rfs/namenode/namespace';
import { blockGroupId } from '@rfs/protocol/erasure-coding';
import { FIRST_BLOCK_ID, type ModelCounters } from './model-counters.js';
import { type ModelBlock, type ModelInode, modelFileLengthOf } from './model-files.js';
import { blockQuotaBytes, fileGrowthFitsQuotas } from './model-quotas.js';

/** The answer for everything that is refused. The tests of the namespace check the exact error codes of HDFS. */
export const REFUSED_OUTCOME = 'refused';

type Message<K extends CommandKind> = CommandMessage<K>;
type LoggedBlock = Message<typeof Kind.ABANDON_BLOCK>['block'];

/** FileFlag of an append that begins a new block. */
const NEW_BLOCK = 32;

/** The commands for blocks of open files, with the rules of HDFS in their simplest form. */
export class ModelBlocks {
  /** All blocks of files that have not been deleted, and those that only snapshots have. */
  readonly byId = new Map<number, ModelBlock>();
  /** The ids of blocks that only snapshots have. */
  readonly kept = new Set<number>();
  /** How many there have been. */
  keptCount = 0;
  /** Called for every block that becomes complete. */
  completed: (block: ModelBlock) => void = () => {};
  /**
   * `cut` is called for every block that is truncated, and `copied` if another block gets the remaining bytes instead.
   * `missing` is called for every block that a recovery found on no datanode.
   */
  cut: (block: ModelBlock, keepBytes: number) => void = () => {};
  copied: (block: ModelBlock, copyId: number, keepBytes: number) => void = () => {};
  missing: (block: ModelBlock) => void = () => {};
  private readonly counters: ModelCounters;
  private readonly isInSnapshot: (id: number) => boolean;

  constructor(counters: ModelCounters, isInSnapshot: (id: number) => boolean) {
    this.counters = counters;
    this.isInSnapshot = isInSnapshot;
  }

  /** `nowMs` is the time of the log. */
  addBlock(file: ModelInode | undefined, m: Message<typeof Kind.ADD_BLOCK>): string {
    if (file === undefined || file.holder !== m.clientName) return REFUSED_OUTCOME;
    const { last, before } = ends(file);
    // After an append to a full block, the client names no previous one.
    const follows = (block: ModelBlock | undefined): boolean =>
      same(m.previous, block) ||
      (m.previous === undefined && block?.state === 'complete' && block.lengthBytes === file.blockSizeBytes);
    if (!follows(last)) {
      if (!follows(before) || last!.lengthBytes !== 0) return REFUSED_OUTCOME;
      if (file.expected.length === 0) file.expected = m.targets;
      return `block ${last!.id}_${last!.stamp}`;
    }
    if (before !== undefined && before.state !== 'complete' && !isMinimal(m.minimal, before)) return REFUSED_OUTCOME;
    if (m.previous !== undefined && last?.state === 'recovering') return REFUSED_OUTCOME;
    let more = file.blockSizeBytes;
    if (m.previous !== undefined && last?.state === 'open')
      more += (m.previous.lengthBytes ?? 0) - blockQuotaBytes(last);
    if (!fileGrowthFitsQuotas(file, more)) return REFUSED_OUTCOME;
    if (before?.state === 'committed') this.commit(before, before.lengthBytes, true);
    if (m.previous !== undefined && last !== undefined && last.state !== 'complete') {
      const length = last.state === 'committed' ? last.lengthBytes : (m.previous.lengthBytes ?? 0);
      this.commit(last, length, isMinimal(m.minimal, last, length));
    }
    const next = this.counters.newBlockId();
    const id = file.isStriped ? blockGroupId(next - FIRST_BLOCK_ID + 1) : next;
    const block: ModelBlock = { id, stamp: this.counters.newStamp(), lengthBytes: 0, state: 'open', file };
    file.blocks.push(block);
    this.byId.set(block.id, block);
    file.expected = m.targets;
    file.recoveryStamp = 0;
    return `block ${block.id}_${block.stamp}`;
  }

  complete(file: ModelInode | undefined, m: Message<typeof Kind.COMPLETE>, nowMs: number): string {
    if (file === undefined || file.children !== undefined) return REFUSED_OUTCOME;
    const { last, before } = ends(file);
    if (file.holder !== m.clientName) return file.holder === undefined && same(m.last, last) ? 'true' : REFUSED_OUTCOME;
    if (m.last === undefined && last !== undefined && last.state !== 'committed' && last.state !== 'complete') {
      return REFUSED_OUTCOME;
    }
    if (before !== undefined && before.state !== 'complete' && !isMinimal(m.minimal, before)) return 'false';
    const commits =
      m.last !== undefined && last !== undefined && last.state !== 'committed' && last.state !== 'complete';
    if (commits && (last.state === 'recovering' || !same(m.last, last))) return REFUSED_OUTCOME;
    if (before?.state === 'committed') this.commit(before, before.lengthBytes, true);
    let done = last === undefined || last.state === 'complete';
    if (last !== undefined && !done && (commits || last.state === 'committed')) {
      const length = commits ? (m.last?.lengthBytes ?? 0) : last.lengthBytes;
      done = isMinimal(m.minimal, last, length);
      if (done || commits) this.commit(last, length, done);
    }
    if (done) close(file, nowMs);
    return String(done);
  }

  /** At least this many bytes of the open block are on disks. */
  fsync(file: ModelInode | undefined, m: Message<typeof Kind.FSYNC>): string {
    if (file === undefined || file.holder !== m.clientName) return REFUSED_OUTCOME;
    const { last } = ends(file);
    const isOpen = last?.state === 'open' || last?.state === 'recovering';
    if (isOpen && file.cutTo < 0) last.lengthBytes = Math.max(last.lengthBytes, m.lastBlockLengthBytes ?? 0);
    return 'true';
  }

  abandonBlock(file: ModelInode | undefined, m: Message<typeof Kind.ABANDON_BLOCK>): string {
    if (file === undefined || file.holder !== m.clientName) return REFUSED_OUTCOME;
    if (ends(file).last?.id !== m.block.blockId || file.copyId > 0 || file.isStriped) return 'true';
    this.removeLast(file);
    file.expected = [];
    file.recoveryStamp = 0;
    return 'true';
  }

  updateBlockForPipeline(file: ModelInode | undefined, m: Message<typeof Kind.UPDATE_BLOCK_FOR_PIPELINE>): string {
    return written(file, m.block, m.clientName) === undefined ? REFUSED_OUTCOME : `stamp ${this.counters.newStamp()}`;
  }

  updatePipeline(file: ModelInode | undefined, m: Message<typeof Kind.UPDATE_PIPELINE>): string {
    const last = written(file, m.oldBlock, m.clientName);
    const length = m.newBlock.lengthBytes ?? 0;
    if (last === undefined || m.newBlock.stamp <= last.stamp) return REFUSED_OUTCOME;
    if (length < Math.min(last.lengthBytes, m.oldBlock.lengthBytes ?? 0)) return REFUSED_OUTCOME;
    last.stamp = m.newBlock.stamp;
    last.lengthBytes = Math.max(length, last.lengthBytes);
    last.file.expected = m.storages;
    return 'true';
  }

  append(file: ModelInode | undefined, m: Message<typeof Kind.APPEND>): string {
    if (file === undefined || file.children !== undefined || file.holder !== undefined) return REFUSED_OUTCOME;
    if (file.isStriped && (m.flags & NEW_BLOCK) === 0) return REFUSED_OUTCOME;
    const { last } = ends(file);
    const isFull = last?.lengthBytes === file.blockSizeBytes;
    if (last !== undefined) {
      if (last.state !== 'complete' || !same(m.lastBlock, last) || m.sufficientlyReplicated !== true)
        return REFUSED_OUTCOME;
      if (!fileGrowthFitsQuotas(file, file.blockSizeBytes - last.lengthBytes)) return REFUSED_OUTCOME;
      if ((m.flags & NEW_BLOCK) === 0 && !isFull) last.state = 'open';
    }
    file.holder = m.clientName;
    file.expected = last?.state === 'open' ? m.storages : [];
    file.recoveryStamp = 0;
    return last === undefined || isFull ? 'appended' : `appended ${last.id}_${last.stamp}`;
  }

  truncate(file: ModelInode | undefined, m: Message<typeof Kind.TRUNCATE>, nowMs: number): string {
    if (file === undefined || file.children !== undefined || file.isStriped) return REFUSED_OUTCOME;
    const { last } = ends(file);
    const wanted = m.newLengthBytes;
    let end = modelFileLengthOf(file);
    if (file.holder !== undefined) {
      const isSame = last?.state === 'recovering' && file.cutTo >= 0 && wanted === end - last.lengthBytes + file.cutTo;
      return isSame ? 'false' : REFUSED_OUTCOME;
    }
    if (wanted >= end) return wanted === end ? 'true' : REFUSED_OUTCOME;
    let kept = file.blocks.length;
    while (kept > 0 && end - file.blocks[kept - 1]!.lengthBytes >= wanted) end -= file.blocks[--kept]!.lengthBytes;
    const shortened = end === wanted ? undefined : file.blocks[kept - 1]!;
    if (shortened !== undefined) {
      const freed = file.blocks.slice(kept).reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
      const more = file.blockSizeBytes - shortened.lengthBytes - freed;
      if (!same(m.block, shortened) || !fileGrowthFitsQuotas(file, more)) return REFUSED_OUTCOME;
    }
    while (file.blocks.length > kept) this.removeLast(file);
    file.mtimeMs = nowMs;
    if (shortened === undefined) return 'true';
    file.holder = m.clientName;
    file.expected = m.storages;
    file.recoveryStamp = this.counters.newStamp();
    file.cutTo = shortened.lengthBytes - (end - wanted);
    shortened.state = 'recovering';
    if (this.isInSnapshot(shortened.id)) this.orderCopy(file, shortened);
    else {
      this.cut(shortened, file.cutTo);
      file.excessBytes = shortened.lengthBytes - file.cutTo;
      shortened.lengthBytes = file.cutTo;
    }
    return 'false';
  }

  /** `open` is undefined when the file is closed, or when it was named by its id and does not exist. */
  releaseLease(open: ModelInode | undefined, m: Message<typeof Kind.RELEASE_LEASE>, nowMs: number): string {
    if (open === undefined) return 'true';
    if (m.holder !== undefined && m.holder !== open.holder) return 'false';
    const { last, before } = ends(open);
    const beforeReady = before === undefined || before.state === 'complete' || isMinimal(m.minimal, before);
    const lastReady =
      last === undefined || last.state === 'complete' || (last.state === 'committed' && isMinimal(m.minimal, last));
    if (last?.state === 'committed' && !beforeReady) return REFUSED_OUTCOME;
    if (before?.state === 'committed' && beforeReady) this.commit(before, before.lengthBytes, true);
    if (lastReady && beforeReady) {
      if (last?.state === 'committed') this.commit(last, last.lengthBytes, true);
      close(open, nowMs);
      return 'true';
    }
    return last === undefined ? 'false' : this.beginRecovery(open, last, m, nowMs);
  }

  commitSynchronization(
    file: ModelInode | undefined,
    m: Message<typeof Kind.COMMIT_BLOCK_SYNCHRONIZATION>,
    nowMs: number,
  ): string {
    if (file === undefined || file.children !== undefined) return m.deleteBlock ? 'true' : REFUSED_OUTCOME;
    const { last, before } = ends(file);
    if (file.holder === undefined || last === undefined || last.state === 'complete') return 'true';
    if (last.id !== m.block.blockId) return m.deleteBlock ? 'true' : REFUSED_OUTCOME;
    if (file.recoveryStamp !== m.newStamp) return REFUSED_OUTCOME;
    if (m.deleteBlock) {
      this.missing(last);
      this.removeLast(file);
    } else {
      const recovered = file.copyId > 0 ? this.commitCopy(file, last) : last;
      recovered.stamp = m.newStamp;
      recovered.lengthBytes = m.newLengthBytes;
      recovered.state = 'open';
      if (m.closeFile) this.commit(recovered, m.newLengthBytes, true);
    }
    if (m.closeFile) {
      const rest = m.deleteBlock ? ends(file).last : before;
      if (rest?.state === 'committed') this.commit(rest, rest.lengthBytes, true);
      close(file, nowMs);
    } else {
      file.expected = m.deleteBlock ? [] : m.storages;
      file.recoveryStamp = 0;
      file.cutTo = -1;
      file.excessBytes = 0;
      file.copyId = 0;
    }
    return 'true';
  }

  /** The file has been deleted. */
  removed(file: ModelInode): void {
    if (file.copyId > 0) file.blocks.at(-1)!.state = 'complete';
    for (const block of file.blocks) this.leave(block);
  }

  /** A snapshot has been deleted, and with it the blocks that only this one had. */
  forgetKept(): void {
    for (const id of this.kept) {
      if (this.isInSnapshot(id)) continue;
      this.kept.delete(id);
      this.byId.delete(id);
    }
  }

  private beginRecovery(
    file: ModelInode,
    last: ModelBlock,
    m: Message<typeof Kind.RELEASE_LEASE>,
    nowMs: number,
  ): string {
    const expected = file.expected.length > 0 ? file.expected : m.reported;
    if (expected.length === 0 && last.lengthBytes === 0) {
      this.removeLast(file);
      close(file, nowMs);
      return 'true';
    }
    file.holder = m.newHolder ?? file.holder;
    if (m.startRecovery === false) return 'false';
    file.expected = expected;
    file.recoveryStamp = this.counters.newStamp();
    last.state = 'recovering';
    if (file.copyId > 0) this.orderCopy(file, last);
    return 'false';
  }

  /** A new block gets the first bytes of `whole`, because a snapshot needs all of them. */
  private orderCopy(file: ModelInode, whole: ModelBlock): void {
    file.copyId = this.counters.newBlockId();
    this.copied(whole, file.copyId, file.cutTo);
  }

  /** The new block takes the place of `whole`. */
  private commitCopy(file: ModelInode, whole: ModelBlock): ModelBlock {
    whole.state = 'complete';
    this.removeLast(file);
    const copy: ModelBlock = { id: file.copyId, stamp: 0, lengthBytes: 0, state: 'open', file };
    file.blocks.push(copy);
    this.byId.set(copy.id, copy);
    return copy;
  }

  removeLast(file: ModelInode): void {
    const block = file.blocks.pop();
    if (block !== undefined) this.leave(block);
  }

  /** The block has no file any more. Snapshots keep it, unless it was never written. */
  private leave(block: ModelBlock): void {
    const isWritten = block.lengthBytes > 0 || block.state === 'complete';
    if (!isWritten || !this.isInSnapshot(block.id)) {
      this.byId.delete(block.id);
      return;
    }
    this.kept.add(block.id);
    this.keptCount++;
    // No client will complete it, but all its data was sent.
    if (block.state === 'committed') this.commit(block, block.lengthBytes, true);
    // Later changes of the file do not matter.
    block.file = { ...block.file };
  }

  private commit(block: ModelBlock, lengthBytes: number, complete: boolean): void {
    block.lengthBytes = lengthBytes;
    block.state = complete ? 'complete' : 'committed';
    if (complete) this.completed(block);
  }
}

function close(file: ModelInode, nowMs: number): void {
  file.holder = undefined;
  file.cutTo = -1;
  file.excessBytes = 0;
  file.copyId = 0;
  file.mtimeMs = nowMs;
}

function ends({ blocks }: ModelInode): { last: ModelBlock | undefined; before: ModelBlock | undefined } {
  return { last: blocks.at(-1), before: blocks.at(-2) };
}

/** The open block of the file, if it is `block` and `client` is writing it. */
function written(file: ModelInode | undefined, block: LoggedBlock, client: string): ModelBlock | undefined {
  const last = file?.blocks.at(-1);
  const fits = last !== undefined && last.id === block.blockId && last.state === 'open' && file?.holder === client;
  return fits ? last : undefined;
}

function same(given: LoggedBlock | undefined, block: ModelBlock | undefined): boolean {
  if (given === undefined || block === undefined) return given === undefined && block === undefined;
  return given.blockId === block.id && given.stamp === block.stamp;
}

function isMinimal(facts: readonly LoggedBlock[], block: ModelBlock, length = block.lengthBytes): boolean {
  return facts.some(
    (fact) => fact.blockId === block.id && fact.stamp === block.stamp && (fact.lengthBytes ?? 0) === length,
  );
}
