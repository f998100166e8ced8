import { isDeepStrictEqual } from 'node:util';
import { maxOf } from '@rfs/base/collections';
import { StartRefused } from '@rfs/base/failure';
import { type EditLogSegment, type EditOp, readEditSegment } from '../edits/index.js';
import type { QuorumJournal } from './directories.js';
import {
  type ApacheEnv,
  type JournalCallerIdentity,
  JournalNodeClient,
  PERMANENT_FENCE_EPOCH,
} from './journal-node.js';

/** One way to read the transactions from `firstTxid` to `lastTxid`, which is undefined if it is not known yet. */
export interface EditSource extends Pick<EditLogSegment, 'firstTxid' | 'lastTxid'> {
  read(): AsyncIterable<EditOp>;
}

export function segmentToEditSource(segment: EditLogSegment): EditSource {
  return { firstTxid: segment.firstTxid, lastTxid: segment.lastTxid, read: () => readEditSegment(segment) };
}

/** Apache's journal nodes together. All methods throw StartRefused if too few of them respond. */
export class JournalQuorumClient {
  private readonly nodes: readonly JournalNodeClient[];
  private readonly majority: number;

  constructor(journal: QuorumJournal, storage: JournalCallerIdentity, env: ApacheEnv) {
    this.nodes = journal.nodes.map((address) => new JournalNodeClient(address, journal, storage, env));
    this.majority = Math.floor(this.nodes.length / 2) + 1;
  }

  /** Fences a majority of the journal nodes, so that no writer can reach a quorum. */
  async fence(): Promise<void> {
    await this.promise(PERMANENT_FENCE_EPOCH);
  }

  /** @param required the nodes that must respond */
  async isFenced(required: 'majority' | 'all'): Promise<boolean> {
    const needed = required === 'all' ? this.nodes.length : this.majority;
    return (await callNodes(this.nodes, needed, (node) => node.isFenced())).includes(true);
  }

  /** True if any node has a transaction after `txid`. All nodes must respond. */
  async hasEditsAfter(txid: number): Promise<boolean> {
    const segments = await callNodes(this.nodes, this.nodes.length, (node) => node.segmentsFrom(txid + 1));
    return segments.flat().some(({ endTxid }) => endTxid > txid);
  }

  /** Returns the nodes that have promised the epoch. */
  private promise(epoch: number): Promise<JournalNodeClient[]> {
    return callNodes(this.nodes, this.majority, (node) => node.promise(epoch).then(() => node));
  }

  /** See {@link JournalNodeClient.checkCanUnfence}. */
  async checkCanUnfence(): Promise<void> {
    for (const node of this.nodes) await node.checkCanUnfence();
  }

  /** Undoes `fence`, even an interrupted one. The edits of a fenced journal must all be in the image with `imageTxid`. */
  async unfence(imageTxid: number): Promise<void> {
    const states = await callNodes(this.nodes, this.nodes.length, async (node) => {
      return { node, isFenced: await node.isFenced(), later: await node.segmentsFrom(imageTxid + 1) };
    });
    const ahead = states.find(({ later }) => later.some(({ endTxid }) => endTxid > imageTxid));
    if (ahead !== undefined && states.some(({ isFenced }) => isFenced)) {
      throw new StartRefused(
        `journal node ${ahead.node.name} has edits after transaction ${imageTxid}, which no image here has. To roll ` +
          'back to them, stop each journal node and copy its file last-writer-epoch over last-promised-epoch',
      );
    }
    // The fenced nodes come last, so that a retry after an interruption still finds the journal fenced.
    for (const { node } of states.sort((a, b) => Number(a.isFenced) - Number(b.isFenced))) await node.unfence();
  }

  /**
   * The edits from `txid` on that no recovery can discard: the finalized segments, and the part of the last segment
   * that a majority has.
   */
  async committed(txid: number): Promise<EditSource[]> {
    const segments = (await callNodes(this.nodes, this.majority, (node) => node.segmentsFrom(txid))).flat();
    const lastStart = lastStartOf(segments);
    const open = segments
      .filter(({ firstTxid, lastTxid }) => firstTxid === lastStart && lastTxid === undefined)
      .sort((a, b) => b.endTxid - a.endTxid)
      .slice(0, this.majority);
    const agreed = { firstTxid: lastStart, lastTxid: undefined, read: () => commonOps(open) };
    return [...finalized(segments), ...(open.length === this.majority ? [agreed] : [])];
  }

  /** Takes the next epoch, as a new writer does, and returns the edits from `txid` on that it would keep (recoverUnclosedSegment). */
  async recovered(txid: number): Promise<EditSource[]> {
    const promised = maxOf(await callNodes(this.nodes, this.majority, (node) => node.promisedEpoch()));
    const ownEpoch = promised === PERMANENT_FENCE_EPOCH ? PERMANENT_FENCE_EPOCH : promised + 1;
    const listed = await callNodes(await this.promise(ownEpoch), this.majority, async (node) => {
      return { node, segments: await node.segmentsFrom(txid) };
    });
    const all = listed.flatMap(({ segments }) => segments);
    const lastStart = lastStartOf(all);
    if (!all.some(({ firstTxid }) => firstTxid === lastStart)) return [];
    const states = await callNodes(listed, this.majority, async ({ node, segments }) => {
      const { segmentState, acceptedInEpoch = 0, lastWriterEpoch } = await node.recoveryState(lastStart, ownEpoch);
      const segment = segments.find(({ firstTxid }) => firstTxid === lastStart);
      if (segment === undefined || segmentState === undefined) return [];
      const epoch = segmentState.isInProgress ? Math.max(acceptedInEpoch, lastWriterEpoch) : Number.MAX_VALUE;
      return [{ ...segment, epoch, lastTxid: segmentState.endTxId }];
    });
    // SegmentRecoveryComparator: a finalized copy wins, then that of the latest writer, then the longest.
    const copies = states.flat().sort((a, b) => b.epoch - a.epoch || b.lastTxid - a.lastTxid);
    const best = copies.filter(({ epoch, lastTxid }) => epoch === copies[0]?.epoch && lastTxid === copies[0].lastTxid);
    return [...finalized(all), ...best.map(segmentToEditSource)];
  }
}

function lastStartOf(segments: readonly EditLogSegment[]): number {
  return segments.reduce((last, { firstTxid }) => Math.max(last, firstTxid), 0);
}

function finalized(segments: readonly EditLogSegment[]): EditSource[] {
  return segments.filter(({ lastTxid }) => lastTxid !== undefined).map(segmentToEditSource);
}

/** The ops that all copies have. A node that has missed a failover may have others at the same txids. */
async function* commonOps(copies: readonly EditLogSegment[]): AsyncGenerator<EditOp> {
  const readers = copies.map((copy) => readEditSegment({ ...copy, isGrowing: true }));
  try {
    for (;;) {
      const [op, ...others] = await Promise.all(readers.map(async (reader) => (await reader.next()).value));
      if (op === undefined || !others.every((other) => isDeepStrictEqual(other, op))) return;
      yield op;
    }
  } finally {
    await Promise.all(readers.map((reader) => reader.return()));
  }
}

/**
 * Sends a request to all nodes, and returns the successful responses. Throws StartRefused if there are fewer than
 * `needed`.
 */
async function callNodes<Node, Result>(
  nodes: readonly Node[],
  needed: number,
  request: (node: Node) => Promise<Result>,
) {
  const responses: Result[] = [];
  const problems: string[] = [];
  for (const result of await Promise.allSettled(nodes.map(request))) {
    if (result.status === 'fulfilled') responses.push(result.value);
    else if (result.reason instanceof StartRefused) problems.push(result.reason.message);
    else throw result.reason;
  }
  if (responses.length >= needed) return responses;
  throw new StartRefused(`${needed} of Apache's journal nodes must respond: ${problems.join('; ')}. Start them`);
}
