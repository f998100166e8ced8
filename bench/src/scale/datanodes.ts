import process from 'node:process';
import type { BlockProto } from '@rfs/protocol/messages';
import { EncodedReplicas, FakeDatanode } from '../fake-datanodes/index.js';
import { sleep } from '../peers/index.js';
import { blockIdOf, DATANODES, FILE_BYTES, hostOf, RACK_SIZE, stampOf, visitFilesOn } from './layout.js';

const HEARTBEAT_MS = 3000;
/** A copy takes this long. */
const COPY_MS = 500;

/** All simulated datanodes, as one namenode sees them. */
export class Datanodes {
  /** The number of replicas that they have copied. Later full reports do not have these. */
  copies = 0;
  private readonly byHost = new Map<string, FakeDatanode>();
  private ordered = new Map<string, BlockProto[]>();
  /** Before that, orders to copy are ignored: the target may still be sending its full report. */
  private hasLostRack = false;
  private isStopped = false;

  /** They connect within one heartbeat interval. Each one reports as soon as it gets a lease. */
  constructor(rpc: string, files: number) {
    for (let index = 0; index < DATANODES; index++) void this.add(rpc, index, files);
    void this.copyUntilStopped();
  }

  /** True when the namenode has processed a full report of each datanode. */
  haveReported(): boolean {
    return this.byHost.size === DATANODES && [...this.byHost.values()].every(({ fullReports }) => fullReports > 0);
  }

  forgetReports(): void {
    for (const datanode of this.byHost.values()) datanode.fullReports = 0;
  }

  stopFirstRack(): void {
    this.hasLostRack = true;
    for (let index = 0; index < RACK_SIZE; index++) {
      this.byHost.get(hostOf(index))?.stop();
      this.byHost.delete(hostOf(index));
    }
  }

  stop(): void {
    this.isStopped = true;
    for (const datanode of this.byHost.values()) datanode.stop();
  }

  private async add(rpc: string, index: number, files: number): Promise<void> {
    // The datanodes of a rack are not next to each other in time.
    await sleep((((index * 997) % DATANODES) / DATANODES) * HEARTBEAT_MS);
    const computeReplicas = (): EncodedReplicas => {
      const replicas = new EncodedReplicas();
      visitFilesOn(index, files, (file) => replicas.add(blockIdOf(file), FILE_BYTES, stampOf(file)));
      return replicas;
    };
    const copy = (block: BlockProto, to: string): void => {
      if (this.hasLostRack) this.ordered.set(to, [...(this.ordered.get(to) ?? []), block]);
    };
    const options = { heartbeatMs: HEARTBEAT_MS, host: hostOf(index), computeReplicas, copy };
    while (!this.isStopped && !this.byHost.has(options.host)) {
      await FakeDatanode.start(rpc, index, options).then(
        (datanode) => (this.isStopped ? datanode.stop() : this.byHost.set(options.host, datanode)),
        (error: Error) => {
          process.stderr.write(`datanode ${options.host} connects again: ${error.message}\n`);
          return sleep(HEARTBEAT_MS);
        },
      );
    }
  }

  private async copyUntilStopped(): Promise<void> {
    for (await sleep(COPY_MS); !this.isStopped; await sleep(COPY_MS)) {
      const { ordered } = this;
      this.ordered = new Map();
      const arrivals = Array.from(ordered, async ([host, blocks]) => {
        const target = this.byHost.get(host);
        await target?.received(blocks);
        if (target !== undefined) this.copies += blocks.length;
      });
      await Promise.all(arrivals);
    }
  }
}
