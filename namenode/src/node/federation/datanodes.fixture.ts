import type { BlockId } from '@rfs/base/ids';
import { encodeReport } from '../../blocks/cluster.fixture.js';
import type { BlockRef, IncrementalEntry } from '../../blocks/index.js';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import type { TestGroup, TestNode } from '../group.fixture.js';
import type { TestFederation } from './federation.fixture.js';

const HEARTBEAT_MS = 1000;

/** A datanode that reports to the namenodes of several groups, and deletes what they order. */
export class SharedDatanode {
  readonly uuid: string;
  readonly replicas = new Map<BlockId, BlockRef>();
  private readonly links = new Map<TestNode, TestDatanode>();
  private readonly federation: TestFederation;
  private readonly port: number;

  constructor(federation: TestFederation, number: number, groups = federation.groups) {
    this.federation = federation;
    this.uuid = `dn${number}`;
    this.port = 9000 + number;
    for (const group of groups) this.join(group);
    this.beat();
  }

  join({ nodes, clock }: TestGroup): void {
    for (const node of nodes) this.links.set(node, new TestDatanode(node.blocks, clock, this.uuid, this.port));
    for (const node of nodes) this.report(node);
  }

  store(block: BlockRef): void {
    this.replicas.set(block.id, block);
    this.tell(block, 'RECEIVED');
  }

  /** Sends a full report to one namenode. */
  report(node: TestNode): void {
    const { blocks, cluster } = node;
    const report = encodeReport(`DS-${this.uuid}`, [...this.replicas.values()], 1 << 20);
    const context = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };
    blocks.datanodeHandler.fullReport(this.uuid, [report], context, cluster.clock.monotonicMs(), () => undefined);
  }

  private beat(): void {
    for (const [node, link] of this.links) {
      const { commands, wantsReport } = link.beat();
      for (const block of commands.flatMap((command) => (command.kind === 'invalidate' ? command.blocks : []))) {
        if (this.replicas.delete(block.id)) this.tell(block, 'DELETED');
      }
      if (wantsReport) this.report(node);
    }
    this.federation.clock.setTimer(HEARTBEAT_MS, () => this.beat());
  }

  private tell(block: BlockRef, status: IncrementalEntry['status']): void {
    const entry = { block, status, deleteHint: '', print: undefined, verified: false };
    for (const [{ blocks, cluster }, { storage }] of this.links)
      blocks.datanodeHandler.incrementalReport(this.uuid, storage, [entry], cluster.clock.monotonicMs());
  }
}
