import type { ChildProcess } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { protocols } from '@rfs/protocol/rpc';
import { type Call, LoadConnection, type ReplyCheck } from '../load/index.js';
import { fileStatusReply, getFileInfo, locations, locationsReply, mkdirs, trueReply } from '../operations/index.js';
import { sleep } from '../peers/index.js';
import { Datanodes } from './datanodes.js';
import { blocksInRack, DATANODES, hostOf, pathOf, RACK_SIZE, REPLICAS, rackOf } from './layout.js';
import { isRunning, kill, startChild } from './machine.js';
import type { Meter } from './meter.js';

const USER = userInfo().username;
const POLL_MS = 250;
const RETRY_MS = 10;
/** The locations of so many files are checked. */
const SAMPLES = 1000;
/** The repair after the loss of a rack is watched for so long. */
const REPAIR_MS = 30_000;
const MIN_FSCK_MS = 60_000;
/** fsck prints a dot for so many files. */
const FILES_PER_DOT = 100;
const HEALTHY = ['Under-replicated blocks:\t0 ', 'Mis-replicated blocks:\t\t0 ', 'is HEALTHY'];

/** The settings that both peers get, as name=value. Writes the table of racks into `directory`. */
export function commonSettings(directory: string): string[] {
  const racks = join(directory, 'racks');
  const lines = Array.from({ length: DATANODES }, (_, index) => `${hostOf(index)} /rack-${rackOf(index)}\n`);
  writeFileSync(racks, lines.join(''));
  return [
    'net.topology.node.switch.mapping.impl=org.apache.hadoop.net.TableMapping',
    `net.topology.table.file.name=${racks}`,
    // A datanode is dead after 32 s, and not after ten minutes.
    'dfs.namenode.heartbeat.recheck-interval=1000',
    // With the default, the safe mode may end when a tenth of the datanodes is still to report, and their replicas are copied.
    'dfs.namenode.safemode.threshold-pct=1',
    // Each fake datanode keeps a second connection for its reports, which has nothing to do for a long time.
    'ipc.client.connection.maxidletime=3600000',
  ];
}

/** A daemon of either peer, with what is measured in the same way for both. It has a loopback address for itself. */
export class Namenode {
  readonly rpc: string;
  readonly http: string;
  private readonly files: number;
  private readonly log: string;
  private child: ChildProcess | undefined;
  private datanodes: Datanodes | undefined;

  /** The address follows from the path of the log. So it is the same after an interruption, and differs from that of other runs. */
  constructor(files: number, log: string) {
    const [high, low] = createHash('md5').update(log).digest();
    const host = `127.2.${high}.${low}`;
    this.rpc = `${host}:8020`;
    this.http = `${host}:9870`;
    this.files = files;
    this.log = log;
  }

  /** Undefined unless it runs. */
  get process(): ChildProcess | undefined {
    return this.child !== undefined && isRunning(this.child) ? this.child : undefined;
  }

  start(words: readonly string[]): ChildProcess {
    this.child = startChild(words, this.log);
    return this.child;
  }

  /** Kills it with kill -9. */
  async kill(): Promise<void> {
    this.datanodes?.stop();
    if (this.child !== undefined) await kill(this.child);
  }

  /** Waits for a condition. An error counts as false, since the daemon may not listen yet. Throws if the daemon has ended. */
  async until(condition: () => boolean | Promise<boolean>, pollMs = POLL_MS): Promise<void> {
    while (!(await (async () => condition())().catch(() => false))) {
      if (this.process === undefined) throw new Error(`the daemon at ${this.rpc} has ended. See ${this.log}`);
      await sleep(pollMs);
    }
  }

  untilItAnswers(): Promise<void> {
    return this.until(() => this.ask([getFileInfo(pathOf(this.files - 1))], fileStatusReply), RETRY_MS);
  }

  untilItChanges(pollMs = POLL_MS): Promise<void> {
    return this.until(() => this.ask([mkdirs(`/changed/${Date.now()}`)], trueReply), pollMs);
  }

  connectDatanodes(): void {
    this.datanodes = new Datanodes(this.rpc, this.files);
  }

  /** Only later reports count for `untilReported`. */
  forgetReports(): void {
    this.datanodes?.forgetReports();
  }

  /** Waits until each datanode has reported. Throws if a file then lacks a location. */
  async untilReported(): Promise<void> {
    await this.until(() => (this.datanodes as Datanodes).haveReported());
    const sample = Array.from({ length: SAMPLES }, (_, at) => pathOf(Math.floor((at * this.files) / SAMPLES)));
    await this.ask(sample.map(locations), locationsReply(REPLICAS));
  }

  /** The attributes of a JMX bean. */
  async bean<T = Record<string, number>>(name: string): Promise<T> {
    const answer = await fetch(`http://${this.http}/jmx?qry=${name}`);
    return ((await answer.json()) as { beans: [T] }).beans[0];
  }

  /**
   * Checks the whole namespace, or as much as it can up to `endMs` (since the epoch), but for a minute at least. Throws if a whole check does not find all files
   * healthy.
   */
  async fsck(meter: Meter, endMs: number): Promise<void> {
    await meter.phase('fsck', async () => {
      const [answer] = await once(get(`http://${this.http}/fsck?ugi=${USER}&path=%2F`), 'response');
      const lastMs = Math.max(endMs, Date.now() + MIN_FSCK_MS);
      let [end, dots] = ['', 0];
      for await (const text of (answer as IncomingMessage).setEncoding('utf8')) {
        end = (end + text).slice(-4000);
        dots += text.split('.').length - 1;
        meter.facts['files that fsck has checked'] = Math.min(this.files, dots * FILES_PER_DOT);
        if (Date.now() > lastMs) return;
      }
      const expected = [`Total files:\t${this.files}\n`, ...HEALTHY];
      if (!expected.every((text) => end.includes(text))) throw new Error(`fsck has ended with: ${end}`);
    });
  }

  /** Stops the datanodes of a rack, and watches the beginning of the repair. The daemon must be killed afterwards. */
  async loseRack(meter: Meter): Promise<void> {
    const datanodes = this.datanodes as Datanodes;
    const blocks = blocksInRack(this.files);
    const state = () => this.bean('Hadoop:service=NameNode,name=FSNamesystemState');
    await meter.phase(`a rack of ${RACK_SIZE} datanodes stops: all are dead`, () => {
      datanodes.stopFirstRack();
      return this.until(async () => (await state()).NumDeadDataNodes === RACK_SIZE);
    });
    await meter.phase('... all their blocks are queued', () =>
      this.until(async () => {
        const { UnderReplicatedBlocks = 0, PendingReplicationBlocks = 0 } = await state();
        return UnderReplicatedBlocks + PendingReplicationBlocks + datanodes.copies >= blocks;
      }),
    );
    const [startMs, copiesBefore] = [performance.now(), datanodes.copies];
    await meter.phase(`... ${REPAIR_MS / 1000} s of the repair`, () => sleep(REPAIR_MS));
    meter.facts['blocks with a replica in the rack'] = blocks;
    meter.facts['replicas copied per second'] =
      (1000 * (datanodes.copies - copiesBefore)) / (performance.now() - startMs);
  }

  /** Resolves to true, or rejects. */
  private async ask(calls: readonly Call[], check: ReplyCheck): Promise<true> {
    const connection = await LoadConnection.open(this.rpc, protocols.client, USER);
    try {
      const encoded = connection.encode(calls.length, (at) => calls[at] as Call);
      await connection.send(encoded, 32, check, new Float64Array(calls.length));
      return true;
    } finally {
      connection.close();
    }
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
export interface ScalePeer {
  readonly steps: Readonly<Record<string, (meter: Meter) => Promise<void>>>;
  /** Kills its processes. */
  stop(): Promise<void>;
}
