import assert from 'node:assert/strict';
import { Failure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { RowMissScope } from '@rfs/base/store';
import { VirtualClock } from '@rfs/base/system';
import type { LostFoundPlan, LostFoundRequest } from '@rfs/client/repair';
import { blockGroupNumberOf } from '@rfs/protocol/erasure-coding';
import { ErasureCodingPolicyState } from '@rfs/protocol/messages';
import type { ClientService } from '@rfs/protocol/service';
import { RS_3_2, TestBlockGroup } from '../../blocks/block-group.fixture.js';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../../blocks/cluster.fixture.js';
import { manualBlockMapLoader } from '../../datanodes/block-map-loader.fixture.js';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../../namespace/harness.fixture.js';
import { CommandKind, HOT_STORAGE_POLICY, KnownStorages } from '../../namespace/index.js';
import type { AllocatedBlock } from '../../namespace/ops/files/add-block.js';
import { CooperativeScheduler } from '../../runtime/scheduler.js';
import type { FsckDeps } from './deps.js';
import { Fsck } from './fsck.js';
import type { FsckOutputStream } from './fsck-run.js';
import type { CorruptFileRescuer } from './move-or-delete.js';

/** A namespace with one file /d/a, which has one block on datanodes, and checks of this namespace. */
export class FsckHarness {
  readonly harness = NamespaceHarness.made();
  readonly cluster: BlockManagerHarness;
  readonly removed: string[] = [];
  readonly rescued: LostFoundRequest[] = [];
  refusesRemoval = false;
  remains: LostFoundPlan | Failure = { ranges: [{ from: 0, to: 20 }], directory: '/lost+found/d/a' };
  private readonly clock = new VirtualClock();
  private readonly turns: (() => void)[] = [];
  private readonly scheduler = new CooperativeScheduler(
    new RowMissScope(),
    this.clock,
    (action) => this.turns.push(action),
    {
      error: (_text, fields) => {
        throw fields?.error;
      },
    },
  );

  constructor(replicas: readonly number[], replication = 2, racks = 1) {
    this.cluster = new BlockManagerHarness().start(3, racks);
    this.harness.run('alice', CommandKind.MKDIRS, { path: '/d/e', mode: 0o755, createParent: true });
    const block = this.write('/d/a', replication);
    this.write('/d/empty', replication, 0);
    const { blocks } = this.cluster;
    const rebuild = manualBlockMapLoader(this.harness.machine, blocks);
    while (!rebuild.step());
    this.cluster.lead();
    this.cluster.received(block, 1001, 60, ...replicas);
    this.cluster.settle();
  }

  /** Creates a file with a block that is being written. */
  createOpenFile(path: string): void {
    const { harness } = this;
    const base = { path, fileId: 0, clientName: 'client' };
    const sizes = { replication: 2, blockSizeBytes: 100 };
    harness.run('alice', CommandKind.CREATE, { ...base, mode: 0o644, flags: 1, createParent: true, ...sizes });
    const targets = [{ datanodeUuid: testDatanodeUuid(0), storageId: testStorageId(0) }];
    harness.run('alice', CommandKind.ADD_BLOCK, { ...base, targets, minimal: [] });
  }

  /** Creates a closed file with one RS-3-2 block group, and adds two datanodes so that each has an internal block. */
  writeStripedFile(path: string, racks = 1): TestBlockGroup {
    const { harness, cluster } = this;
    harness.run('root', CommandKind.ADD_EC_POLICIES, { policies: [RS_3_2] });
    harness.run('root', CommandKind.SET_EC_POLICY_STATE, {
      name: RS_3_2.name,
      state: ErasureCodingPolicyState.ENABLED,
    });
    const base = { path, fileId: 0, clientName: 'client' };
    const layout = { replication: 1, blockSizeBytes: 2048, ecPolicyName: RS_3_2.name };
    const file = harness.run('alice', CommandKind.CREATE, {
      ...base,
      mode: 0o644,
      flags: 1,
      createParent: true,
      ...layout,
    });
    const block = harness.run('alice', CommandKind.ADD_BLOCK, { ...base, targets: [], minimal: [] }) as AllocatedBlock;
    const group = new TestBlockGroup(cluster.start(5, racks), blockGroupNumberOf(block.id));
    const last = { blockId: block.id, stamp: block.stamp, lengthBytes: group.lengthBytes };
    harness.run('alice', CommandKind.COMPLETE, { ...base, last, minimal: [last] });
    group.stamp = block.stamp;
    return group.write(undefined, (file as { id: number }).id);
  }

  /** The dependencies that checks need. */
  get deps(): FsckDeps {
    const { machine } = this.harness;
    const { blocks } = this.cluster;
    const config = { corruptFilesLimit: 500 };
    return {
      machine,
      blocks,
      knownStorages: new KnownStorages(machine.tree),
      scheduler: this.scheduler,
      clock: this.clock,
      config,
      poolId: () => 'BP-1',
    };
  }

  /** Advances the time for all parts. */
  advanceTime(ms: number): void {
    this.cluster.nowMs += ms;
    this.clock.advance(this.cluster.nowMs - this.clock.monotonicMs());
  }

  /** Creates a closed file. Returns the id of its block. */
  private write(path: string, replication: number, lengthBytes = 60): number {
    const { harness } = this;
    const base = { path, fileId: 0, clientName: 'client' };
    const sizes = { replication, blockSizeBytes: 100 };
    harness.run('alice', CommandKind.CREATE, { ...base, mode: 0o644, flags: 1, createParent: true, ...sizes });
    if (lengthBytes === 0) {
      harness.run('alice', CommandKind.COMPLETE, { ...base, minimal: [] });
      return 0;
    }
    const targets = [{ datanodeUuid: testDatanodeUuid(0), storageId: testStorageId(0) }];
    const block = harness.run('alice', CommandKind.ADD_BLOCK, { ...base, targets, minimal: [] }) as AllocatedBlock;
    const last = { blockId: block.id, stamp: block.stamp, lengthBytes };
    assert.equal(harness.run('alice', CommandKind.COMPLETE, { ...base, last, minimal: [last] }), true);
    return block.id;
  }

  reportCorruptReplicas(...datanodes: readonly number[]): void {
    const block = { id: 1073741825 as BlockId, stamp: 1001 as GenerationStamp, lengthBytes: 60 };
    for (const i of datanodes) this.cluster.blocks.reportBadBlock(block, testDatanodeUuid(i), testStorageId(i));
    this.cluster.settle();
  }

  /** Runs all event-loop iterations that are waiting now. */
  runPendingTicks(): void {
    for (let next = this.turns.shift(); next !== undefined; next = this.turns.shift()) next();
  }

  start(query: string, user: TestUserName, output: FsckOutputStream): void {
    const service = {
      stateId: 0,
      call: (method, request, _context, sink) => {
        if (method !== 'delete') return sink.reply({} as never);
        this.removed.push((request as { src: string }).src);
        if (this.refusesRemoval) sink.fail(new Failure('SafeModeException', 'not now'));
        else sink.reply({ result: true } as never);
      },
    } as ClientService;
    const callers = {
      resolveIdentity: (
        _identity: unknown,
        _operation: string,
        done: (caller: ReturnType<typeof testCallerOf>) => void,
      ) => done(testCallerOf(user)),
    };
    const settings = {
      defaultReplication: 3,
      minReplication: 1,
      staleIntervalMs: 30_000,
      defaultStoragePolicy: HOT_STORAGE_POLICY,
    };
    const rescue: CorruptFileRescuer = (request, _user, done) => {
      this.rescued.push(request);
      done(this.remains);
    };
    const fsck = new Fsck(this.deps, callers, service, settings, rescue);
    fsck.start(
      {
        parameters: new URLSearchParams(query),
        identity: { user, realUser: undefined, authMethod: 'SIMPLE', clientAddress: '10.0.0.9' },
      },
      output,
    );
  }

  /** The whole response. Dates and durations are replaced by fixed words. */
  request(query: string, user: TestUserName = 'root'): string {
    let text = '';
    let ended = false;
    this.start(query, user, {
      closed: false,
      write: (chunk) => {
        text += chunk;
        return true;
      },
      onceReady: () => assert.fail('the reader is never behind'),
      end: () => {
        ended = true;
      },
    });
    this.runPendingTicks();
    assert.ok(ended, 'the check ends');
    return text.replace(/\w{3} \w{3} \d\d \d\d:\d\d:\d\d \S+ \d{4}/g, 'DATE').replace(/in \d+ milli/g, 'in N milli');
  }
}
