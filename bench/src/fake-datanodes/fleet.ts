import type { RepairTask } from '@rfs/datanode/commands';
import { sleep } from '../peers/index.js';
import { FakeDatanode, type FakeDatanodeOptions } from './fake-datanode.js';
import { NetworkModel } from './network.js';
import { planFakeDatanodeRepair } from './repair-plan.js';

const POLL_MS = 10;
const REPORT_TIMEOUT_MS = 120_000;

/** Fake datanodes that can copy replicas to each other. */
export class FakeDatanodeFleet {
  readonly datanodes: FakeDatanode[] = [];
  readonly network = new NetworkModel();
  /** The number of replicas that repair tasks have created. */
  copies = 0;
  private readonly byUuid = new Map<string, FakeDatanode>();
  private reportsSinceMs = 0;

  constructor(datanodes: readonly FakeDatanodeOptions[]) {
    for (const options of datanodes) this.add(options);
  }

  /** Adds a datanode that is not connected yet. */
  add(options: FakeDatanodeOptions): FakeDatanode {
    const datanode: FakeDatanode = new FakeDatanode(this.datanodes.length, options, (...task) =>
      this.run(datanode, ...task),
    );
    this.datanodes.push(datanode);
    this.byUuid.set(datanode.uuid, datanode);
    return datanode;
  }

  /** Connects all datanodes to the namenode at `address` (host:port). */
  connect(address: string): void {
    for (const datanode of this.datanodes) datanode.connect(address);
  }

  stop(): void {
    for (const datanode of this.datanodes) datanode.stop();
  }

  /** Stops the datanodes of a rack after a last heartbeat, so that a namenode declares them dead together. */
  async stopRack(rack: number): Promise<void> {
    const lost = this.inRack(rack);
    await Promise.all(lost.map((datanode) => datanode.heartbeat()));
    for (const datanode of lost) datanode.stop();
  }

  inRack(rack: number): FakeDatanode[] {
    return this.datanodes.filter(({ link }) => link.rack === rack);
  }

  /** True when each connected datanode has sent a full report to each of its namenodes. */
  haveReported(): boolean {
    return this.datanodes.every((datanode) => datanode.hasReported(this.reportsSinceMs));
  }

  /** Waits for `haveReported`. Throws after two minutes. */
  async untilReported(): Promise<void> {
    for (const deadlineMs = performance.now() + REPORT_TIMEOUT_MS; !this.haveReported(); await sleep(POLL_MS))
      if (performance.now() > deadlineMs) throw new Error('not all fake datanodes could send a full report');
  }

  /** Only later reports count for `haveReported`. */
  forgetReports(): void {
    this.reportsSinceMs = performance.now();
  }

  private run(worker: FakeDatanode, task: RepairTask, signal: AbortSignal, done: (succeeded: boolean) => void): void {
    const plan = planFakeDatanodeRepair(worker, task, ({ id }) => this.byUuid.get(id.datanodeUuid)!);
    if (plan === undefined) {
      setImmediate(done, true);
      return;
    }
    const finish = (succeeded: boolean): void => {
      for (const [target, block] of succeeded ? plan.replicas : []) {
        target.finalize(block);
        this.copies++;
      }
      done(succeeded);
    };
    this.network.start({ ...plan, signal, done: finish });
  }
}

/** Starts `count` empty datanodes for one or more namenodes (host:port), and waits for their full reports. */
export async function startFakeDatanodes(
  namenodes: string | readonly string[],
  count: number,
): Promise<FakeDatanode[]> {
  const fleet = new FakeDatanodeFleet(Array(count).fill({}));
  for (const address of [namenodes].flat()) fleet.connect(address);
  await fleet.untilReported();
  return fleet.datanodes;
}
