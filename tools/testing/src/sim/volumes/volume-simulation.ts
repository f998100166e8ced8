import type { Random } from '@rfs/base/env';
import { StartRefused } from '@rfs/base/failure';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import {
  createLocalJobRunner,
  type FileSystem,
  type NamespaceIdentity,
  openReplicaStore,
  type ReplicaStore,
  RoundRobinPolicy,
  StorageDirectories,
} from '@rfs/datanode/store';
import type { SimReport } from '../options.js';
import type { SimPlan } from '../plan.js';
import { assertInvariant, InvariantViolation } from '../world/invariant.js';
import type { BugHooks } from '../world/types.js';
import { SimVolumeHost, SimVolumeProcess } from './machine.js';
import { VolumeMistakeInjector } from './mistake-injector.js';
import { checkHardLinkBackupUnchanged, DatanodeStartupChecker } from './volume-checker.js';
import { VolumeSimWorkload } from './workload.js';

const RIGHT: NamespaceIdentity = { namespaceId: 1, clusterId: 'CID-1', cTime: 0, blockPoolId: 'BP-1' };
/** That of a namenode that has started before its disk was mounted. */
const WRONG: NamespaceIdentity = { namespaceId: 2, clusterId: 'CID-2', cTime: 0, blockPoolId: 'BP-2' };
/** A process that is killed lives for up to this many system calls, about one start and its work. */
const MAX_LIFE = 300;

/**
 * Starts the real store of a datanode `starts` times on simulated disks. In between, it is used and killed, and an operator
 * makes mistakes with its directories. Each start counts as one event of the report.
 */
export async function runVolumeSimulation(
  { seed, starts = 0, faults }: SimPlan,
  bugHooks: BugHooks,
): Promise<SimReport> {
  const random = seededRandom(seed);
  const machine = new SimVolumeHost();
  const operator = new VolumeMistakeInjector(machine, faults, random.fork('operator'));
  const workload = new VolumeSimWorkload(random.fork('workload'));
  const wrap = bugHooks.volumeFiles?.() ?? ((files) => files);
  const reportOf = (events: number, violation: SimReport['violation']): SimReport => ({
    seed,
    events,
    simulatedMs: 0,
    trace: 0,
    counts: operator.made,
    violation,
  });
  for (let start = 0; start < starts; start++) {
    // The first start formats the disks.
    if (start > 0) operator.act();
    const isRight = start === 0 || random.below(10) > 0;
    const process = new SimVolumeProcess(machine, random.fork(`process ${start}`));
    if (start > 0 && random.below(3) === 0) process.callsLeft = random.below(MAX_LIFE);
    const watch = new DatanodeStartupChecker(machine);
    try {
      const opening = open(machine, wrap(process.files), isRight ? RIGHT : WRONG, random.fork(`start ${start}`));
      const store = await Promise.race([opening, process.killed]);
      watch.checkNothingLost();
      if (!isRight) {
        assertInvariant(
          store === 'killed' || store instanceof StartRefused,
          'start',
          () => 'the wrong namenode is served',
        );
        watch.checkUnchanged([]);
      } else if (store !== 'killed') {
        assertInvariant(!(store instanceof StartRefused), 'start', () => `one good disk is left, but: ${store}`);
        watch.checkServes(store);
        await Promise.race([workload.run(store).then(() => store.close()), process.killed]);
      }
      checkHardLinkBackupUnchanged(operator.linked);
    } catch (error) {
      if (!(error instanceof InvariantViolation)) throw error;
      return reportOf(start, { check: error.check, message: error.message, atEvent: start });
    }
  }
  return reportOf(starts, undefined);
}

async function open(
  { mounts }: SimVolumeHost,
  files: FileSystem,
  namespace: NamespaceIdentity,
  random: Random,
): Promise<ReplicaStore | StartRefused> {
  const ignore = (): void => undefined;
  try {
    const directories = await StorageDirectories.open({
      files,
      random,
      locations: [...mounts.keys()].map((directory) => ({ directory, storageType: 'DISK' })),
      reservation: () => ({ bytes: 0, percent: 0 }),
      permissions: 0o700,
      toleratedFailures: mounts.size - 1,
    });
    return await openReplicaStore(directories, namespace, {
      runJob: createLocalJobRunner(files),
      files,
      clock: new VirtualClock(),
      choice: new RoundRobinPolicy(),
      writeAheadLog: { random: seededRandom(1), segmentBytes: 1 << 20 },
      events: {
        checkpointFailed: ignore,
        receiving: ignore,
        received: ignore,
        digestComputed: ignore,
        deleted: ignore,
        reportAgain: ignore,
        assertionFailed: (_, error) => {
          throw error;
        },
        fileSkipped: ignore,
        volumeFailed: ignore,
      },
    });
  } catch (error) {
    if (error instanceof StartRefused) return error;
    throw error;
  }
}
