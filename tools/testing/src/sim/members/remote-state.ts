import type { Random } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import type { Store } from '@rfs/base/store';
import { MEMORY_RESIDENT_KEY_RANGES, raftGroupIdOf, type StateMachine } from '@rfs/namenode/namespace';
import { RemoteStoreApplier, RowPrefetchingLog } from '@rfs/namenode/storage';
import { DIGEST_RANGE_START_KEY, STORE_DIGEST_KEY, VerifiedStore } from '@rfs/namenode/store';
import { assertInvariant } from '../world/invariant.js';
import type { SimProcess } from '../world/process.js';
import type { SimRemoteStore } from '../world/remote-store.js';
import type { SimMember } from '../world/types.js';
import { recordAppliedBatch } from './applier.js';
import { SIM_CLUSTER_ID } from './bootstrap.js';
import type { MemberStateBackend } from './member-state.js';
import { RemoteStoreWithShadowCopy } from './shadowed-remote-store.js';

/** With no cache, a page is gone at the next fetch. */
const CACHE_BYTES = [0, 4 << 10, 1 << 20];
/** So small that buffers fill up, and that replicas are overtaken. */
const BUFFER_BYTES = [24 << 10, 256 << 10];
const UNDO_ROWS = 12;

interface RemoteStateDeps {
  readonly member: SimMember;
  readonly process: SimProcess;
  readonly random: Random;
  readonly openMachine: (store: Store) => StateMachine;
  readonly defer: (action: () => void) => void;
  readonly fatal: (error: Error) => void;
}

/** The state of a namenode in a cluster with a remote store. */
export function remoteStoreStateBackend(remote: SimRemoteStore, deps: RemoteStateDeps): MemberStateBackend {
  const { member, process: clock, random, defer, fatal } = deps;
  const { world } = member;
  const direct = remote.connect(member.endpoint, clock, () => member.running === undefined);
  const connection = world.bugHooks.connection?.(direct) ?? direct;
  const cacheBytes = CACHE_BYTES[random.below(CACHE_BYTES.length)]!;
  const bufferBytes = BUFFER_BYTES[random.below(BUFFER_BYTES.length)]!;
  const resident = [[STORE_DIGEST_KEY, DIGEST_RANGE_START_KEY] as const, ...MEMORY_RESIDENT_KEY_RANGES];
  const options = { connection, clock, defer, fatal, cacheBytes, bufferBytes, resident };
  const store = new RemoteStoreWithShadowCopy(options, remote);
  const verified = new VerifiedStore(store);
  const machine = deps.openMachine(verified);
  const applyBatch = machine.applyBatch.bind(machine);
  machine.applyBatch = (entries, results) => {
    applyBatch(entries, results);
    recordAppliedBatch(world, member, entries.slice(0, results.length), results, store.mirror);
  };
  const listener = {
    applied: () => member.running?.server?.services.applied(),
    replaced: (done: () => void) => {
      remote.jumps++;
      member.running!.server!.services.stateReplaced(done);
    },
  };
  const applier = new RemoteStoreApplier({
    store,
    machine,
    listener,
    onExchange: () => verified.restartScrub(),
    isAlone: false,
    clock,
    defer,
    log: silentLogger,
    fatal,
  });
  return {
    store: store.mirror,
    machine,
    namenode: { store: verified, replication: { applier, onReset: (index, done) => applier.skipTo(index, done) } },
    attach: (replicator) => {
      applier.start(replicator, () => raftGroupIdOf(SIM_CLUSTER_ID, member.world.place?.joinsAs), {
        intervalMs: 100 + random.below(1000),
        undoRows: UNDO_ROWS,
      });
      return new RowPrefetchingLog(replicator, machine, store);
    },
    compact: (replicator) => {
      const { firstIndex, initialGap } = replicator;
      assertInvariant(
        firstIndex <= Math.max(remote.index, initialGap?.lastIndex ?? 0) + 1,
        'retention',
        () => `${member.id} keeps entries from ${firstIndex}, the store has ${remote.index}`,
      );
      const index = machine.appliedIndex;
      store.whenDurable((error) => {
        if (error !== null) return;
        member.imageIndex = index;
        replicator.compactBelow((index + 1) as LogIndex);
      });
    },
  };
}
