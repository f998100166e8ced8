import type { Random } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import type { Store } from '@rfs/base/store';
import { JournalNodeTransfer } from '@rfs/namenode/consensus/peers';
import { groupIdOf, RESIDENT_ROWS, type StateMachine } from '@rfs/namenode/namespace';
import { PrefetchingLog, RemoteApplier } from '@rfs/namenode/node';
import { DIGEST_KEY, FIRST_KEY, VerifiedStore } from '@rfs/namenode/store';
import { must } from '../world/failure.js';
import type { SimProcess } from '../world/process.js';
import type { SimRemoteStore } from '../world/remote-store.js';
import type { SimMember } from '../world/types.js';
import { recordBatch } from './applier.js';
import { CLUSTER_ID } from './bootstrap.js';
import type { MemberState } from './member-state.js';
import { MirroredStore } from './mirrored-store.js';
import type { SimSnapshotTransport } from './snapshot-transport.js';

/** With no cache, a page is gone at the next fetch. */
const CACHE_BYTES = [0, 4 << 10, 1 << 20];
/** So small that buffers fill up, and that replicas are overtaken. */
const BUFFER_BYTES = [24 << 10, 256 << 10];
const UNDO_ROWS = 12;

interface RemoteStateDeps {
  readonly member: SimMember;
  readonly process: SimProcess;
  readonly random: Random;
  readonly transport: SimSnapshotTransport;
  readonly openMachine: (store: Store) => StateMachine;
  readonly defer: (action: () => void) => void;
  readonly fatal: (error: Error) => void;
}

/** The state of a namenode in a cluster with a remote store. */
export function remoteState(remote: SimRemoteStore, deps: RemoteStateDeps): MemberState {
  const { member, process: clock, random, defer, fatal } = deps;
  const { world } = member;
  const direct = remote.connect(member.endpoint, clock, () => member.running === undefined);
  const connection = world.bugHooks.connection?.(direct) ?? direct;
  const cacheBytes = CACHE_BYTES[random.below(CACHE_BYTES.length)]!;
  const bufferBytes = BUFFER_BYTES[random.below(BUFFER_BYTES.length)]!;
  const resident = [[DIGEST_KEY, FIRST_KEY] as const, ...RESIDENT_ROWS];
  const options = { connection, clock, defer, fatal, cacheBytes, bufferBytes, resident };
  const store = new MirroredStore(options, remote);
  const verified = new VerifiedStore(store);
  const machine = deps.openMachine(verified);
  const applyBatch = machine.applyBatch.bind(machine);
  machine.applyBatch = (entries, results) => {
    applyBatch(entries, results);
    recordBatch(world, member, entries.slice(0, results.length), results, store.mirror);
  };
  const listener = {
    applied: () => member.running?.server?.services.applied(),
    replaced: (done: () => void) => {
      remote.jumps++;
      member.running!.server!.services.stateReplaced(done);
    },
  };
  const applier = new RemoteApplier({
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
    verified,
    machine,
    applier,
    transfer: new JournalNodeTransfer(deps.transport, (index, done) => applier.skipTo(index, done)),
    attach: (replicator) => {
      applier.start(replicator, () => groupIdOf(CLUSTER_ID, member.world.place?.joinsAs), {
        intervalMs: 100 + random.below(1000),
        undoRows: UNDO_ROWS,
      });
      return new PrefetchingLog(replicator, machine, store);
    },
    compact: (replicator) => {
      const { firstIndex } = replicator;
      must(
        firstIndex <= remote.index + 1,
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
