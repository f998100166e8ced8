import assert from 'node:assert/strict';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { ClientMethod, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { encodeTestBlockReport } from '../../blocks/cluster.fixture.js';
import type { BlockRef, IncrementalReportEntry } from '../../blocks/index.js';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import { TEST_SERVICE_CONFIG, type TestGroupNamenode, type TestNamenodeGroup } from '../group.fixture.js';
import { TestFederation } from './federation.fixture.js';

const HEARTBEAT_MS = 1000;
/** The memory of a datanode's cache. Each replica takes a page. */
export const TEST_DATANODE_CACHE_BYTES = 3 * 4096;
const MASKED = { perm: 0o755 };

/** A datanode that reports to the namenodes of several groups, and deletes and caches what they order. */
export class FederatedTestDatanode {
  readonly uuid: string;
  readonly replicas = new Map<BlockId, BlockRef>();
  readonly cached = new Set<BlockId>();
  uncachedCount = 0;
  private readonly links = new Map<TestGroupNamenode, TestDatanode>();
  private readonly federation: TestFederation;
  private readonly port: number;

  constructor(federation: TestFederation, number: number, groups = federation.groups) {
    this.federation = federation;
    this.uuid = `dn${number}`;
    this.port = 9000 + number;
    for (const group of groups) this.join(group);
    this.beat();
  }

  join({ nodes, clock }: TestNamenodeGroup): void {
    for (const node of nodes) this.links.set(node, new TestDatanode(node.blocks, clock, this.uuid, this.port));
    for (const node of nodes) this.report(node);
  }

  store(block: BlockRef): void {
    this.replicas.set(block.id, block);
    this.reportReplica(block, 'RECEIVED');
  }

  /** Sends a full report to one namenode. */
  report(node: TestGroupNamenode): void {
    const { blocks, cluster } = node;
    const report = encodeTestBlockReport(`DS-${this.uuid}`, [...this.replicas.values()], 1 << 20);
    const context = { leaseId: 0, totalRpcs: 1, currentRpc: 0 };
    blocks.datanodeHandler.fullReport(this.uuid, [report], context, cluster.clock.monotonicMs(), () => undefined);
  }

  private beat(): void {
    for (const [node, link] of this.links) {
      const { commands, wantsReport } = link.beat({
        cacheCapacityBytes: TEST_DATANODE_CACHE_BYTES,
        cacheUsedBytes: this.cached.size * 4096,
      });
      for (const command of commands) {
        if (command.kind === 'cache') for (const id of command.blocks) this.cached.add(id);
        if (command.kind === 'uncache')
          for (const id of command.blocks) this.uncachedCount += Number(this.cached.delete(id));
      }
      node.blocks.datanodeHandler.cacheReport(this.uuid, [...this.cached]);
      for (const block of commands.flatMap((command) => (command.kind === 'invalidate' ? command.blocks : []))) {
        if (this.replicas.delete(block.id)) this.reportReplica(block, 'DELETED');
      }
      if (wantsReport) this.report(node);
      this.answerChecks(node);
    }
    this.federation.clock.setTimer(HEARTBEAT_MS, () => this.beat());
  }

  private answerChecks({ blocks: { pool, datanodes } }: TestGroupNamenode): void {
    const datanode = datanodes.get(this.uuid);
    const batch = datanode && pool.checksOf(datanode);
    if (datanode === undefined || batch === undefined) return;
    pool.rechecked(
      datanode,
      batch.id,
      batch.taken.filter((id) => !this.replicas.has(id)),
    );
  }

  private reportReplica(block: BlockRef, status: IncrementalReportEntry['status']): void {
    const entry = { block, status, deleteHint: '', fingerprint: undefined, verified: false };
    for (const [{ blocks, cluster }, { storage }] of this.links)
      blocks.datanodeHandler.incrementalReport(this.uuid, storage, [entry], cluster.clock.monotonicMs());
  }
}

/** Two nameservices and a datanode. The second one may not know it. */
export class FederatedTestCluster extends TestFederation {
  readonly datanode: FederatedTestDatanode;

  constructor(isKnown = true, config = TEST_SERVICE_CONFIG) {
    super(2, config);
    this.datanode = new FederatedTestDatanode(this, 1, isKnown ? this.groups : [this.root]);
    this.clock.advance(2000);
    this.must('mkdirs', { src: '/d', masked: MASKED, createParent: true });
  }

  get second(): TestNamenodeGroup {
    return this.groups[1] as TestNamenodeGroup;
  }

  must<M extends ClientMethod>(method: M, request: Partial<RequestOf<M>>, at?: TestNamenodeGroup): ResponseOf<M> {
    const { response, refusal } = this.call(method, request as RequestOf<M>, {}, at);
    assert.equal(refusal?.message, undefined);
    return response as ResponseOf<M>;
  }

  /** Creates a file with one block. The function closes it. */
  open(src: string): [BlockRef, () => void] {
    const layout = { replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
    const { fs } = this.must('create', {
      src,
      masked: MASKED,
      clientName: 'c',
      createFlag: 1,
      createParent: true,
      ...layout,
    });
    const file = { src, clientName: 'c', fileId: fs?.fileId };
    const { b } = this.must('addBlock', { ...file, excludeNodes: [], favoredNodes: [], flags: [] }).block;
    const block = { id: b.blockId as BlockId, stamp: b.generationStamp as GenerationStamp, lengthBytes: 10 };
    this.datanode.store(block);
    return [block, () => assert.ok(this.must('complete', { ...file, last: { ...b, numBytes: 10 } }).result)];
  }

  write(src: string): BlockRef {
    const [block, close] = this.open(src);
    close();
    return block;
  }

  /** All namenodes get a full report, and have time to act on it. */
  report(): void {
    for (const node of this.groups.flatMap(({ nodes }) => nodes)) this.datanode.report(node);
    this.clock.advance(5000);
  }
}
