// The client whose waits are measured. It has a thread of its own, because computing a report holds up the main one.
import { userInfo } from 'node:os';
import { parentPort, workerData } from 'node:worker_threads';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection, type ReplyCheck, type RpcCall } from '../load/index.js';
import { expectFileStatusReply, expectTrueReply, getFileInfoCall, mkdirsCall } from '../operations/index.js';
import { sleep } from '../peers/index.js';
import { generatedFilePath } from './layout.js';
import type { ClientLatencies } from './results.js';

const { rpc, files } = workerData as { rpc: string; files: number };

/** Makes one call after the other. A wait includes all repetitions of a call that fails. Waits count from the first success on. */
class Caller {
  private readonly makeCall: () => RpcCall;
  private readonly check: ReplyCheck;
  private readonly restMs: number;
  private connection: LoadConnection | undefined;
  private waitsMs: number[] = [];
  private running: Promise<void> | undefined;

  constructor(makeCall: () => RpcCall, check: ReplyCheck, restMs: number) {
    this.makeCall = makeCall;
    this.check = check;
    this.restMs = restMs;
    void this.run();
  }

  /** The waits since the last time, with that of the running call. Undefined if there were none. */
  async take(): Promise<ClientLatencies | undefined> {
    await this.running;
    const sorted = Float64Array.from(this.waitsMs.splice(0)).sort();
    const [p99Ms, maxMs] = [sorted[Math.floor(0.99 * sorted.length)], sorted.at(-1)];
    return p99Ms === undefined || maxMs === undefined ? undefined : { p99Ms, maxMs };
  }

  private async run(): Promise<never> {
    while (!(await this.succeeds(this.makeCall()))) await sleep(10 * this.restMs);
    for (;;) {
      await sleep(this.restMs);
      this.running = this.measure(this.makeCall());
      await this.running;
    }
  }

  private async measure(call: RpcCall): Promise<void> {
    const startMs = performance.now();
    while (!(await this.succeeds(call))) await sleep(this.restMs);
    this.waitsMs.push(performance.now() - startMs);
  }

  private async succeeds(call: RpcCall): Promise<boolean> {
    try {
      this.connection ??= await LoadConnection.open(rpc, protocols.client, userInfo().username);
      const encoded = this.connection.encode(1, () => call);
      await this.connection.send(encoded, 1, this.check, new Float64Array(1));
      return true;
    } catch {
      this.connection?.close();
      this.connection = undefined;
      return false;
    }
  }
}

const reads = new Caller(
  () => getFileInfoCall(generatedFilePath(Math.floor(Math.random() * files))),
  expectFileStatusReply,
  5,
);
const changes = new Caller(() => mkdirsCall(`/client/${Date.now()}`), expectTrueReply, 50);
parentPort?.on('message', async () => {
  parentPort?.postMessage({ reads: await reads.take(), changes: await changes.take() });
});
parentPort?.postMessage('ready');
