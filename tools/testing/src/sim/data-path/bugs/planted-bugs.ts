import type { DataPathPlan } from '../plan.js';

/** An expression in a module's build output, and the one that takes its place. */
export interface SourcePatch {
  /** The path from the root of the repository. */
  readonly module: string;
  /** The text directly before the expression, if that is needed to make it unique. */
  readonly after?: string;
  readonly right: string;
  readonly wrong: string;
}

interface DataPathBug {
  readonly patches: readonly SourcePatch[];
  /** To save time, the search skips the seeds for which this is false. It cannot change what a seed draws. */
  readonly needs?: (plan: DataPathPlan) => boolean;
}

const losesFlushedBytes = ({ faults, steps }: DataPathPlan): boolean =>
  steps.includes('hflush') && (faults.includes('power cut') || faults.includes('lose unsynced bytes'));
const remounts = (plan: DataPathPlan): boolean =>
  losesFlushedBytes(plan) && plan.faults.includes('lose unsynced bytes');
const recoversDuringOutages = (plan: DataPathPlan): boolean =>
  losesFlushedBytes(plan) && plan.aims === 'flush' && plan.recoversEagerly && plan.outageMs >= 3000;

const RECEIVER = 'datanode/dist/transfer/receiving/block-receiver.js';
const RESPONDER = 'datanode/dist/transfer/receiving/packet-responder.js';
const DOWNSTREAM = 'datanode/dist/transfer/receiving/downstream.js';
const HEARTBEATS = 'datanode/dist/transfer/receiving/heartbeat-acks.js';
const FINAL_CHECK = 'datanode/dist/transfer/receiving/final-writer-check.js';
const WRITER = 'datanode/dist/store/writing/replica-writer.js';
const RECOVERY = 'datanode/dist/recovery/block-recovery.js';
const STORE_RECOVERY = 'datanode/dist/store/writing/block-recovery.js';

/** Bugs in the product's data path, by name. Ordinary seeds must find each. */
export const DATA_PATH_BUGS: Readonly<Record<string, DataPathBug>> = {
  'a packet is acknowledged before it is written': {
    patches: [
      { module: RESPONDER, right: 'entry.endBytes > lengthBytes', wrong: 'false' },
      { module: RECEIVER, right: '!isNew', wrong: 'true' },
      // Without the assertion, so that a check of the guarantees has to find it.
      { module: 'datanode/dist/store/writing/write-progress.js', right: 'endBytes > this.onDiskBytes', wrong: 'false' },
    ],
  },
  'a packet is acknowledged before it is synced': {
    patches: [{ module: RESPONDER, right: 'entry.syncNumber > syncsDone', wrong: 'false' }],
  },
  'hsync does not sync the checksums': {
    patches: [{ module: WRITER, right: '[this.data, this.meta]', wrong: '[this.data]' }],
  },
  'hsync does not sync the directory': {
    patches: [{ module: WRITER, right: 'this.files.syncDirectory(this.directory)', wrong: 'Promise.resolve()' }],
  },
  'a replica is finalized without the sync that was requested': {
    patches: [
      { module: RECEIVER, right: 'packet.sync || closesSynced', wrong: 'packet.sync && !packet.last' },
      { module: WRITER, right: 'isSynced || !this.hasSyncedBytes', wrong: 'true' },
    ],
  },
  'a copy is reported before it is synced': {
    patches: [
      {
        module: 'datanode/dist/store/writing/move-replica-files.js',
        after: 'await ',
        right: 'syncReplica(files, from, state === "FINALIZED" && staged === void 0 ? BACKGROUND_IO_CLIENT : void 0)',
        wrong: 'undefined',
      },
    ],
  },
  'a packet that is sent again is written again': {
    patches: [{ module: RECEIVER, right: 'writer.lengthBytes - packet.offset', wrong: '0' }],
  },
  'a recovery takes the shortest replica after a power loss': {
    needs: losesFlushedBytes,
    patches: [{ module: RECOVERY, right: 'maxOf(lengthsOf(eligible))', wrong: 'minOf(lengthsOf(eligible))' }],
  },
  'a recovery does not wait for a datanode that may have the only complete replica': {
    needs: recoversDuringOutages,
    patches: [{ module: RECOVERY, after: 'if (', right: 'absent > 0', wrong: 'false' }],
  },
  'a recovery does not wait for a datanode that the namenode has forgotten in a restart': {
    needs: (plan) => recoversDuringOutages(plan) && plan.faults.includes('power cut'),
    patches: [{ module: RECOVERY, right: 'failed + rfsUnregistered', wrong: 'failed' }],
  },
  'a reader gets the length of any restarted replica': {
    needs: remounts,
    patches: [
      {
        module: 'datanode/dist/ipc/client-datanode.js',
        right: 'await isFromBeforeRestart(store, view)',
        wrong: 'false',
      },
    ],
  },
  'a recovery omits the datanodes that were heard before its primary': {
    needs: recoversDuringOutages,
    patches: [
      {
        module: 'namenode/dist/blocks/recovery/block-recovery.js',
        after: '? fresh : ',
        right: 'all',
        wrong: 'all.filter(({ storage }) => storage.datanode.lastUpdateMs >= status.nowMs)',
      },
    ],
  },
  'a restarted replica decides a recovery': {
    needs: remounts,
    patches: [
      {
        module: STORE_RECOVERY,
        after: '"RWR" : ',
        right: 'open.contentState',
        wrong: 'open.contentState === "RWR" && open.hasAllAcked ? "RBW" : open.contentState',
      },
    ],
  },
  'a recovery keeps a torn replica': {
    needs: ({ faults, syncsOnClose, aims }) =>
      !syncsOnClose && aims === 'directory' && (faults.includes('power cut') || faults.includes('lose unsynced bytes')),
    patches: [{ module: RECOVERY, right: 'info.intactBytes ?? info.lengthBytes', wrong: 'info.lengthBytes' }],
  },
  'a recovered replica is not synced': {
    patches: [
      {
        module: 'datanode/dist/store/writing/finalize.js',
        right: 'syncReplica(store.files, await replica.paths())',
        wrong: 'undefined',
      },
    ],
  },
  'an idle writer gets no restart ack at a graceful stop': {
    needs: ({ scenario }) => scenario === 'rolling restart',
    patches: [{ module: RECEIVER, right: 'this.hasAckedPacket && !isCertain', wrong: '!isCertain' }],
  },
  'a silent datanode is dropped for a heartbeat': {
    needs: ({ scenario }) => scenario === 'short pauses',
    patches: [
      { module: DOWNSTREAM, right: 'ack.seqno !== HEARTBEAT_SEQNO', wrong: 'true' },
      { module: DOWNSTREAM, right: 'packet.seqno !== HEARTBEAT_SEQNO', wrong: 'true' },
    ],
  },
  'no heartbeat acks are sent': {
    needs: ({ scenario }) => scenario === 'stalled disks',
    patches: [{ module: HEARTBEATS, right: 'this.waitedMs > 0', wrong: 'false' }],
  },
  'each datanode sends heartbeat acks': {
    needs: ({ scenario }) => scenario === 'stalled disks',
    patches: [{ module: HEARTBEATS, right: 'request.pipelineSize === request.targets.length + 1', wrong: 'true' }],
  },
  'a datanode that is cut off from the namenodes keeps its writer waiting': {
    needs: (plan) =>
      plan.scenario === 'silent datanode' &&
      plan.silence === 'cut a datanode off the namenodes' &&
      plan.hasBlockTokens &&
      plan.socketTimeoutMs === 60_000,
    patches: [{ module: FINAL_CHECK, right: '!this.options.mayLeave', wrong: 'true' }],
  },
  'an outage of the namenodes breaks a pipeline': {
    needs: ({ scenario }) => scenario === 'paused namenodes',
    patches: [{ module: FINAL_CHECK, right: 'this.postponedMs < MAX_POSTPONED_MS', wrong: 'false' }],
  },
  'a deletion is sent without the last check of redundancy': {
    needs: ({ jobs, thinkMs }) => thinkMs < 1000 && jobs.filter((job) => job === 'replicate').length > 1,
    patches: [
      {
        module: 'namenode/dist/blocks/deletion/replica-deleter.js',
        after: 'status) && ',
        right: 'this.isRedundant(slot, ref)',
        wrong: 'true',
      },
    ],
  },
};

/** The global variable that names the active bug. */
export const ACTIVE_BUG = 'rfsPlantedBug';

/** Rewrites a module so that each of its bugs takes effect while it is the active one. Throws if a patch does not fit. */
export function withPlantedBugs(url: string, source: string): string {
  let patched = source;
  for (const [name, { patches }] of Object.entries(DATA_PATH_BUGS)) {
    for (const { module, after = '', right, wrong } of patches.filter(({ module }) => url.endsWith(`/${module}`))) {
      const parts = patched.split(after + right);
      if (parts.length !== 2)
        throw new Error(`${module} has "${after}${right}" ${parts.length - 1} times. Adapt the planted bug "${name}"`);
      patched = parts.join(`${after}(globalThis.${ACTIVE_BUG} === ${JSON.stringify(name)} ? (${wrong}) : (${right}))`);
    }
  }
  return patched;
}
