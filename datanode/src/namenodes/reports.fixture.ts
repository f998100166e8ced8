import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import { Metrics } from '@rfs/base/metrics';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import type { DatanodeCommandProto } from '@rfs/protocol/messages';
import type { IssuingNamenodeLookup } from '../commands/index.js';
import { declareLatencyHistograms } from '../node/metrics/latencies.js';
import { realFileSystem } from '../store/disk/node-files.fixture.js';
import {
  createLocalJobRunner,
  openReplicaStore,
  RoundRobinPolicy,
  reconfigureVolumes,
  StorageDirectories,
  type Volume,
} from '../store/index.js';
import { BlockPoolService } from './block-pool-service.js';
import { FakeNamenode } from './fake-namenode.fixture.js';
import { NamenodeActor } from './namenode-actor.js';

export const TEST_ACTOR_INTERVALS = {
  heartbeatMs: 3000,
  fullReportMs: 60_000,
  fullReportDelayMs: 0,
  incrementalMs: 0,
  splitThreshold: 1000,
};

/** The part of a datanode that reports, with fake namenodes. */
export class ReportingFixture {
  readonly clock = new VirtualClock();
  readonly root = fs.mkdtempSync(join(tmpdir(), 'rfs-reports-'));
  readonly executed: DatanodeCommandProto[] = [];
  /** For each of them, who has given it. */
  readonly commanders: IssuingNamenodeLookup[] = [];
  readonly fatal: Error[] = [];
  readonly verified: BlockId[] = [];
  readonly warnings: string[] = [];
  /** The addresses of namenodes that the namenodes have told. */
  readonly notified: string[] = [];
  /** The ids of replicas that will be deleted soon. */
  readonly going: number[] = [];
  /** The ids of the initial replicas that were being written before the start. */
  readonly unfinalized: number[] = [];
  /** The ids of the initial replicas that are in the replica trash. */
  readonly trashed: number[] = [];
  readonly namenodes: FakeNamenode[] = [];
  readonly service: BlockPoolService;
  cacheCapacityBytes = 0;
  /** Makes the volume unverified, if the first namenode allows that. */
  hasSavedMap = false;
  private volumeSet: Parameters<typeof reconfigureVolumes>[0] | undefined;

  constructor(replicas: readonly number[] = []) {
    this.service = new BlockPoolService({
      log: { ...silentLogger, warn: (message) => this.warnings.push(message) },
      addKeys: () => undefined,
      nowMs: () => this.clock.monotonicMs(),
      address: () => ({
        ipAddress: '127.0.0.1',
        hostName: 'host',
        datanodeUuid: 'uuid',
        transferPort: 1,
        infoPort: 2,
        infoSecurePort: 0,
        ipcPort: 3,
      }),
      open: async (namespace, acceptsUnverified) => {
        const directories = await StorageDirectories.open({
          files: realFileSystem,
          random: seededRandom(1),
          locations: [{ directory: join(this.root, 'data'), storageType: 'DISK' }],
          reservation: () => ({ bytes: 0, percent: 0 }),
          permissions: 0o700,
          toleratedFailures: 0,
        });
        for (const id of replicas) this.place(id);
        for (const id of this.trashed) this.placeInTrash('data', id);
        const store = await openReplicaStore(directories, namespace, {
          files: realFileSystem,
          clock: this.clock,
          choice: new RoundRobinPolicy(),
          runJob: createLocalJobRunner(realFileSystem),
          writeAheadLog: { random: seededRandom(1), segmentBytes: 1 << 20 },
          events: {
            checkpointFailed: (_, error) => this.fatal.push(error),
            receiving: (replica) => this.service.receiving(replica),
            received: (...event) => this.service.received(...event),
            digestComputed: (...event) => this.service.digestComputed(...event),
            deleted: (...event) => this.service.deleted(...event),
            reportAgain: (view) => this.service.reportAgain(view),
            assertionFailed: (_, error) => this.fatal.push(error),
            fileSkipped: (_, error) => this.fatal.push(error),
            volumeFailed: () => undefined,
          },
        });
        store.volumes[0]!.isUnverified = this.hasSavedMap && acceptsUnverified;
        this.volumeSet = { store, directories, namespace };
        return store;
      },
      execute: (command, findIssuer) => {
        this.executed.push(command);
        this.commanders.push(findIssuer);
      },
      followTrial: () => undefined,
      isPendingDeletion: (blockId) => this.going.includes(blockId),
      verify: ({ blockId }) => this.verified.push(blockId),
      fatal: (error) => this.fatal.push(error),
    });
  }

  /** @param setUp changes a namenode before its first call */
  start(count = 1, setUp: (namenode: FakeNamenode, index: number) => void = () => undefined): this {
    for (let i = 0; i < count; i++) {
      const namenode = new FakeNamenode();
      setUp(namenode, i);
      this.namenodes.push(namenode);
      const actor = new NamenodeActor(this.service, {
        latencies: declareLatencyHistograms(new Metrics()).reports,
        cache: { capacityBytes: this.cacheCapacityBytes, usedBytes: 0, version: 0, blocks: new Set() },
        name: `nn${i}`,
        caller: namenode,
        clock: this.clock,
        random: seededRandom(i),
        log: { ...silentLogger, warn: (message) => this.warnings.push(message) },
        times: TEST_ACTOR_INTERVALS,
        load: () => ({ copies: 1, transfers: 2, readBytes: 3, writtenBytes: 4, slowPeers: [] }),
        repairs: () => ({ status: (_, isActive) => ({ inProgress: [], failed: isActive ? [9] : [] }) }),
        failedDirectories: () => [],
        defer: setImmediate,
        onNamenodeList: (addresses) => this.notified.push(...addresses),
      });
      this.service.add(actor);
    }
    for (const actor of this.service.namenodes) actor.start();
    return this;
  }

  /** Resolves when the first actor has processed the response to its first full report. */
  async reportFinished(): Promise<void> {
    while (this.service.namenodes[0]?.contact.reportMs === undefined) await new Promise(setImmediate);
  }

  get volume(): Volume {
    return this.service.store!.volumes[0]!;
  }

  /** Adds a second volume with replicas in its trash, as a reconfiguration does. */
  async addVolume(trashed: readonly number[]): Promise<void> {
    for (const id of trashed) this.placeInTrash('added', id);
    const wanted = ['data', 'added'].map((name) => ({
      directory: join(this.root, name),
      storageType: 'DISK' as const,
    }));
    assert.deepEqual((await reconfigureVolumes(this.volumeSet!, wanted)).problems, []);
    for (const actor of this.service.namenodes) actor.registerAgain();
  }

  async end(): Promise<void> {
    await Promise.all(this.service.namenodes.map((actor) => actor.stop()));
    await this.service.store?.close();
    fs.rmSync(this.root, { recursive: true });
  }

  private place(id: number): void {
    const subdirectory = this.unfinalized.includes(id) ? 'rbw' : 'finalized/subdir0/subdir0';
    const directory = join(this.root, 'data/current/BP-1/current', subdirectory);
    fs.mkdirSync(directory, { recursive: true });
    fs.writeFileSync(join(directory, `blk_${id}`), Buffer.alloc(id));
    fs.writeFileSync(join(directory, `blk_${id}_1001.meta`), Buffer.alloc(11));
  }

  private placeInTrash(volume: string, id: number): void {
    const directory = join(this.root, volume, 'current/BP-1/rfs-trash/1');
    fs.mkdirSync(directory, { recursive: true });
    fs.writeFileSync(join(directory, `${id}_1001.finalized`), Buffer.alloc(id));
    fs.writeFileSync(join(directory, `${id}_1001.meta`), Buffer.alloc(11));
  }
}

export function createReportedBlock(blockId: number, generationStamp = 1001, lengthBytes = 10) {
  return {
    poolId: 'BP-1',
    blockId: blockId as BlockId,
    generationStamp: generationStamp as GenerationStamp,
    lengthBytes,
  };
}
