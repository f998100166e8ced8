import type { ChildProcess } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, type ReplyCheck, type RpcCall } from '../load/index.js';
import { expectLocationsReply, getBlockLocationsCall } from '../operations/index.js';
import { readMetrics, sleep } from '../peers/index.js';
import { generatedFilePath, REPLICAS } from './layout.js';
import { isRunning, kill, startChild } from './machine.js';

export const CURRENT_OS_USER = userInfo().username;
const POLL_MS = 250;
const SAMPLES = 1000;
const LOG_TAIL_CHARACTERS = 2000;

/** A namenode or journal node of either peer, which can be restarted. It has a loopback address for itself. */
export class RestartableDaemon {
  readonly rpc: string;
  readonly http: string;
  private readonly log: string;
  private child: ChildProcess | undefined;

  /** The address follows from the path of the log. So it is the same after an interruption, and differs from that of other runs. */
  constructor(log: string) {
    const [high, low] = createHash('md5').update(log).digest();
    const host = `127.2.${high}.${low}`;
    this.rpc = `${host}:8020`;
    this.http = `${host}:9870`;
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
    if (this.child !== undefined) await kill(this.child);
  }

  /** Stops it with SIGTERM, and waits until it has exited. */
  async terminate(): Promise<void> {
    if (this.process?.kill('SIGTERM')) await once(this.process, 'exit');
  }

  /** Waits for a condition. An error counts as false, since the daemon may not listen yet. Throws if the daemon has exited. */
  async until(condition: () => unknown, pollMs = POLL_MS): Promise<void> {
    while (!(await (async () => condition())().catch(() => false))) {
      if (this.process === undefined) {
        const tail = readFileSync(this.log, 'utf8').slice(-LOG_TAIL_CHARACTERS);
        throw new Error(`the daemon at ${this.rpc} has exited. ${this.log} ends with:\n${tail}`);
      }
      await sleep(pollMs);
    }
  }

  /** Waits until an rfs namenode has no background work. */
  untilIdle(): Promise<void> {
    return this.until(async () => (await readMetrics(this.http))('rfs_background_tasks') === 0);
  }

  /** The attributes of a JMX bean. */
  async bean<T = Record<string, number>>(name = 'Hadoop:service=NameNode,name=FSNamesystemState'): Promise<T> {
    const response = await fetch(`http://${this.http}/jmx?qry=${name}`);
    return ((await response.json()) as { beans: [T] }).beans[0];
  }

  /** Makes one call of ClientProtocol on a new connection. */
  async call<T>({ method, message }: RpcCall): Promise<T> {
    const connection = await LoadConnection.open(this.rpc, protocols.client, CURRENT_OS_USER);
    return connection.call<T>(method, message).finally(() => connection.close());
  }

  /** Throws if a sample of the image's `files` shows one without all its locations. */
  async checkLocations(files: number): Promise<void> {
    const sample = Array.from({ length: SAMPLES }, (_, at) => generatedFilePath(Math.floor((at * files) / SAMPLES)));
    await this.callAndCheck(sample.map(getBlockLocationsCall), expectLocationsReply(REPLICAS));
  }

  /** Resolves to true, or rejects. */
  protected async callAndCheck(calls: readonly RpcCall[], check: ReplyCheck): Promise<true> {
    const connection = await LoadConnection.open(this.rpc, protocols.client, CURRENT_OS_USER);
    try {
      const encoded = connection.encode(calls.length, (at) => calls[at] as RpcCall);
      await connection.send(encoded, 32, check, new Float64Array(calls.length));
      return true;
    } finally {
      connection.close();
    }
  }
}
