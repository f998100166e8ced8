import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { TestContext } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { VirtualClock } from '@rfs/base/system';
import type { NamenodeCalls } from '@rfs/client/namenodes';
import { DatanodeDialer } from '@rfs/client/network';
import { clientSettings } from '@rfs/client/settings';
import { DfsOutputStream } from '@rfs/client/writing';
import {
  type DatanodeInfoProto,
  type ExtendedBlockProto,
  type LocatedBlockProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import { TEST_BLOCK_POOL_ID, TransferTestDatanode } from '../node.fixture.js';
import { HangingNetwork } from './hanging-network.fixture.js';

const TOKEN = { identifier: new Uint8Array(0), password: new Uint8Array(0), kind: '', service: '' };
const REPLICATION = 3;
const BLOCK_BYTES = 1024 * 1024;
/** A datanode that does not wait for its disk or a timer is never inactive for this many turns. */
const IDLE_ITERATIONS = 30;

/** A datanode that the test can make fail. */
interface Member {
  readonly node: TransferTestDatanode;
  readonly network: HangingNetwork;
  readonly clock: VirtualClock;
}

/**
 * Real datanodes with a namenode that has a single file. Time passes only when everybody waits for a datanode that
 * hangs.
 */
export class PipelineTestCluster {
  /** Called with the name of each call to the namenode, before the response is sent. */
  onCall: (method: string) => Promise<void> | void = () => undefined;
  /** The datanodes that the writer removed from its pipeline, in order. */
  readonly leftOut: string[] = [];
  private readonly members: readonly Member[];
  private readonly clock = new VirtualClock();
  private block: ExtendedBlockProto = { poolId: TEST_BLOCK_POOL_ID, blockId: 1, generationStamp: 1001, numBytes: 0 };
  private nodes: DatanodeInfoProto[] = [];
  private stamp = 1001;

  /** The cluster ends with the test, also if that fails. */
  static async start(t: TestContext, datanodes: number): Promise<PipelineTestCluster> {
    const starting = Array.from({ length: datanodes }, async (_, i) => {
      const network = new HangingNetwork();
      const clock = new VirtualClock();
      return { node: await TransferTestDatanode.start(`dn${i}`, ['DISK'], { network, clock }), network, clock };
    });
    const cluster = new PipelineTestCluster(await Promise.all(starting));
    t.after(() => cluster.end());
    return cluster;
  }

  private constructor(members: readonly Member[]) {
    this.members = members;
  }

  /** A writer for the file, or for appending to it. */
  writer(append = false, properties: Readonly<Record<string, string>> = {}): DfsOutputStream {
    const config = loadConfig(clientOptions, {
      properties: { 'dfs.client-write-packet-size': '16384', ...properties },
    });
    const settings = clientSettings(config);
    const namenodes = { call: this.respond, attempt: this.respond } as unknown as NamenodeCalls;
    return new DfsOutputStream({
      path: '/file',
      fileId: 1,
      clientName: 'client',
      replication: REPLICATION,
      blockSizeBytes: BLOCK_BYTES,
      bytesPerChecksum: settings.bytesPerChecksum,
      writePacketBytes: settings.writePacketBytes,
      lazyPersist: false,
      syncBlocks: false,
      placement: {},
      isAppend: append,
      namenodes,
      dialer: new DatanodeDialer(settings, this.clock, async () => undefined),
      settings,
      clock: this.clock,
      localReplicas: undefined,
      tracer: undefined,
      appendTo: append ? this.located(this.nodes) : undefined,
      previous: undefined,
      onDone: () => undefined,
    });
  }

  /** Acts as if the process was killed. */
  async dies(index: number): Promise<void> {
    await this.members[index]!.node.die();
  }

  /** Ends the running requests, and then closes every new one without a response. */
  async refuses(index: number): Promise<void> {
    const { node } = this.members[index]!;
    node.refuse();
    await Promise.all([...node.store.openReplicas()].map((replica) => replica.owner?.stop()));
  }

  hangs(index: number): void {
    this.members[index]!.network.hang();
  }

  /** Hangs long enough to be noticed, but not long enough to cause a timeout. */
  async pauses(index: number): Promise<void> {
    const { network, clock } = this.members[index]!;
    const untilMs = this.clock.monotonicMs() + 50_000;
    network.hang();
    while (this.clock.monotonicMs() < untilMs) await new Promise((resolve) => setImmediate(resolve));
    clock.advance(50_000);
    network.goOn();
  }

  /** The client stops for so long that its datanodes disconnect, the last one first. */
  async clientSleeps(): Promise<void> {
    for (let second = 0; second < 65; second++) {
      for (const { clock } of this.members.toReversed()) {
        await this.untilIdle();
        clock.advance(1000);
      }
    }
    await this.untilIdle();
  }

  /** Runs `work`, and moves the clock while the writer still waits for a datanode that hangs. */
  async during(work: Promise<void>): Promise<void> {
    let done = false;
    const settled = work.finally(() => {
      done = true;
    });
    settled.catch(() => undefined);
    while (!done) {
      const missed = this.members.some(({ node, network }) => network.isHanging && !this.leftOut.includes(node.uuid));
      if (missed) await this.pass();
      else await new Promise((resolve) => setImmediate(resolve));
    }
    return settled;
  }

  /** The datanodes that have all of `data` in a finalized replica with the block's newest generation stamp. */
  locations(data: Buffer): string[] {
    return this.nodes.map(({ id }) => {
      const { store } = this.members[Number(id.datanodeUuid.slice(2))]!.node;
      const view = store.view(this.block.blockId as never)!;
      assert.deepEqual([view.state, view.generationStamp], ['FINALIZED', this.block.generationStamp], id.datanodeUuid);
      assert.deepEqual(fs.readFileSync(store.pathsAt(view.volume, view.blockId, view.generationStamp).data), data);
      return id.datanodeUuid;
    });
  }

  private async end(): Promise<void> {
    for (const { network } of this.members) if (network.isHanging) network.goOn();
    await Promise.all(this.members.map(({ node }) => node.end()));
  }

  /** Moves the clocks of all datanodes that do not hang by one second, when everybody waits. */
  private async pass(): Promise<void> {
    await this.untilIdle();
    this.clock.advance(1000);
    for (const { network, clock } of this.members) if (!network.isHanging) clock.advance(1000);
  }

  /** A sync can take long on a busy machine, and must not look like a datanode that hangs. */
  private get usesDisk(): boolean {
    return this.members.some(({ node }) => node.usesDisk);
  }

  /** Resolves when everybody waits. */
  private async untilIdle(): Promise<void> {
    const events = (): number => this.members.reduce((sum, { network }) => sum + network.events, 0);
    for (let idleIterations = 0, seen = events(); idleIterations < IDLE_ITERATIONS; idleIterations++) {
      await fs.promises.stat('.');
      await new Promise((resolve) => setImmediate(resolve));
      if (events() !== seen || this.usesDisk) idleIterations = 0;
      seen = events();
    }
  }

  private readonly respond = async (method: string, request: never): Promise<unknown> => {
    await this.onCall(method);
    switch (method) {
      case 'addBlock': {
        const { excludeNodes } = request as RequestOf<'addBlock'>;
        this.leaveOut(excludeNodes);
        this.block = { ...this.block, blockId: this.block.blockId + 1 };
        this.nodes = this.others(excludeNodes).slice(0, REPLICATION);
        return { block: this.located(this.nodes) };
      }
      case 'updateBlockForPipeline': {
        const { block } = request as RequestOf<'updateBlockForPipeline'>;
        this.stamp++;
        return { block: { ...this.located([]), b: { ...block, generationStamp: this.stamp } } };
      }
      case 'getAdditionalDatanode': {
        const { existings, excludes } = request as RequestOf<'getAdditionalDatanode'>;
        this.leaveOut(excludes);
        const [added] = this.others([...existings, ...excludes]);
        return { block: this.located(added === undefined ? existings : [...existings, added]) };
      }
      case 'updatePipeline': {
        const { newBlock, newNodes } = request as RequestOf<'updatePipeline'>;
        const now = newNodes.map(({ datanodeUuid }) => datanodeUuid);
        this.leaveOut(this.nodes.filter(({ id }) => !now.includes(id.datanodeUuid)));
        this.block = newBlock;
        this.nodes = newNodes.map((id) => ({ id }));
        return {};
      }
      case 'complete':
        this.block = (request as RequestOf<'complete'>).last!;
        return { result: true };
      default:
        return {};
    }
  };

  private leaveOut(nodes: readonly DatanodeInfoProto[]): void {
    for (const { id } of nodes) if (!this.leftOut.includes(id.datanodeUuid)) this.leftOut.push(id.datanodeUuid);
  }

  private others(taken: readonly DatanodeInfoProto[]): DatanodeInfoProto[] {
    const names = taken.map(({ id }) => id.datanodeUuid);
    return this.members.map(({ node }) => node.info).filter(({ id }) => !names.includes(id.datanodeUuid));
  }

  private located(locs: DatanodeInfoProto[]): LocatedBlockProto {
    return {
      b: this.block,
      offset: 0,
      locs,
      corrupt: false,
      blockToken: TOKEN,
      isCached: [],
      storageTypes: locs.map(() => StorageTypeProto.DISK),
      storageIDs: locs.map(({ id }) => `DS-${id.datanodeUuid}`),
      blockTokens: [],
    };
  }
}
