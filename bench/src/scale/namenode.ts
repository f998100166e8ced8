import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { FakeDatanodeFleet } from '../fake-datanodes/index.js';
import { expectFileStatusReply, expectTrueReply, getFileInfoCall, mkdirsCall } from '../operations/index.js';
import { sleep } from '../peers/index.js';
import { CURRENT_OS_USER, RestartableDaemon } from './daemon.js';
import {
  blockIdOf,
  countBlocksPerRack,
  DATANODE_COUNT,
  datanodeLoopbackAddress,
  FILE_BYTES,
  generatedFilePath,
  generationStampOf,
  RACK_SIZE,
  rackOf,
  visitFilesOnDatanode,
} from './layout.js';
import type { PhaseMeter } from './meter.js';

const RETRY_MS = 10;
/** The repair after the loss of a rack is watched for so long. */
const REPAIR_MS = 30_000;
const MIN_FSCK_MS = 60_000;
/** fsck prints a dot for so many files. */
const FILES_PER_DOT = 100;
const HEALTHY = ['Under-replicated blocks:\t0 ', 'Mis-replicated blocks:\t\t0 ', 'is HEALTHY'];

/** The settings that both peers get, as name=value. Writes the table of racks into `directory`. */
export function commonSettings(directory: string): string[] {
  const racks = join(directory, 'racks');
  const lines = Array.from(
    { length: DATANODE_COUNT },
    (_, index) => `${datanodeLoopbackAddress(index)} /rack-${rackOf(index)}\n`,
  );
  writeFileSync(racks, lines.join(''));
  return [
    'net.topology.node.switch.mapping.impl=org.apache.hadoop.net.TableMapping',
    `net.topology.table.file.name=${racks}`,
    // A datanode is dead after 32 s, and not after ten minutes.
    'dfs.namenode.heartbeat.recheck-interval=1000',
    // With the default, the safe mode may end when a tenth of the datanodes is still to report, and their replicas are copied.
    'dfs.namenode.safemode.threshold-pct=1',
    'ipc.server.listen.queue.size=4096',
  ];
}

/** A namenode of either peer with its own fake datanodes, and what is measured in the same way for both. */
export class MeasuredNamenode extends RestartableDaemon {
  private readonly files: number;
  private datanodes: FakeDatanodeFleet | undefined;

  constructor(files: number, log: string) {
    super(log);
    this.files = files;
  }

  override kill(): Promise<void> {
    this.datanodes?.stop();
    return super.kill();
  }

  /** Creates the datanodes of the next start, so that the measurement does not include that. */
  prepareDatanodes(): void {
    this.datanodes = new FakeDatanodeFleet(
      Array.from({ length: DATANODE_COUNT }, (_, index) => ({
        host: datanodeLoopbackAddress(index),
        rack: rackOf(index),
        computeReplicas: (visit) =>
          visitFilesOnDatanode(index, this.files, (file) =>
            visit(blockIdOf(file), generationStampOf(file), FILE_BYTES),
          ),
      })),
    );
  }

  untilItAnswers(): Promise<void> {
    return this.until(
      () => this.callAndCheck([getFileInfoCall(generatedFilePath(this.files - 1))], expectFileStatusReply),
      RETRY_MS,
    );
  }

  untilItChanges(pollMs?: number): Promise<void> {
    return this.until(() => this.callAndCheck([mkdirsCall(`/changed/${Date.now()}`)], expectTrueReply), pollMs);
  }

  connectDatanodes(): void {
    (this.datanodes as FakeDatanodeFleet).connect(this.rpc);
  }

  /** Only later reports count for `untilReported`. */
  forgetReports(): void {
    this.datanodes?.forgetReports();
  }

  /** Waits until each datanode has reported. Throws if a file then lacks a location. */
  async untilReported(): Promise<void> {
    await this.until(() => (this.datanodes as FakeDatanodeFleet).haveReported());
    await this.checkLocations(this.files);
  }

  /**
   * Checks the whole namespace, or as much as it can up to `endMs` (since the epoch), but for a minute at least. Throws if a whole check does not find all files
   * healthy.
   */
  async fsck(meter: PhaseMeter, endMs: number): Promise<void> {
    await meter.phase('fsck', async () => {
      const [response] = await once(get(`http://${this.http}/fsck?ugi=${CURRENT_OS_USER}&path=%2F`), 'response');
      const lastMs = Math.max(endMs, Date.now() + MIN_FSCK_MS);
      let [end, dots] = ['', 0];
      for await (const text of (response as IncomingMessage).setEncoding('utf8')) {
        end = (end + text).slice(-4000);
        dots += text.split('.').length - 1;
        meter.facts['files that fsck has checked'] = Math.min(this.files, dots * FILES_PER_DOT);
        if (Date.now() > lastMs) return;
      }
      const expected = [`Total files:\t${this.files}\n`, ...HEALTHY];
      if (!expected.every((text) => end.includes(text))) throw new Error(`fsck has ended with: ${end}`);
    });
  }

  /**
   * Stops the datanodes of a rack, and watches the beginning of the repair. The daemon must be killed afterwards.
   * @param peer only rfs counts the blocks that are being copied as under-replicated
   */
  async loseRack(meter: PhaseMeter, peer: 'rfs' | 'apache'): Promise<void> {
    const datanodes = this.datanodes as FakeDatanodeFleet;
    const blocks = countBlocksPerRack(this.files);
    await meter.phase(`a rack of ${RACK_SIZE} datanodes stops: all are dead`, async () => {
      await datanodes.stopRack(0);
      return this.until(async () => (await this.bean()).NumDeadDataNodes === RACK_SIZE);
    });
    await meter.phase('... all their blocks are queued', () =>
      this.until(async () => {
        const { UnderReplicatedBlocks = 0, PendingReplicationBlocks = 0 } = await this.bean();
        return UnderReplicatedBlocks + (peer === 'rfs' ? 0 : PendingReplicationBlocks) + datanodes.copies >= blocks;
      }),
    );
    const [startMs, copiesBefore] = [performance.now(), datanodes.copies];
    await meter.phase(`... ${REPAIR_MS / 1000} s of the repair`, () => sleep(REPAIR_MS));
    meter.facts['blocks with a replica in the rack'] = blocks;
    meter.facts['replicas copied per second'] =
      (1000 * (datanodes.copies - copiesBefore)) / (performance.now() - startMs);
  }
}

/** What the steps of a peer get. */
export interface ScaleOptions {
  readonly files: number;
  /** The directories for the large data, and for the logs. */
  readonly directory: string;
  readonly logs: string;
  /** When the backup and fsck are broken off, in ms since the epoch. */
  readonly endMs: number;
}

/** What a peer can be measured with. Each step works after any other one, and after an interruption. */
export interface ScaleBenchSteps {
  readonly steps: Readonly<Record<string, (meter: PhaseMeter) => Promise<void>>>;
  /** Kills its processes. */
  stop(): Promise<void>;
}
