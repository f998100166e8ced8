import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection } from '../load/index.js';
import { getFileInfoCall, type mkdirsCall } from './calls.js';

/** How long some work took, and how long another client waited for answers during it. */
export interface ConcurrentLatencyResult {
  readonly tookMs: number;
  /** The longest wait for one answer. 99 % of the answers took at most `p99Ms`. */
  readonly maxMs: number;
  readonly p99Ms: number;
}

interface OtherClient {
  readonly rpc: string;
  readonly user: string;
  readonly path: string;
  /** Makes its next call. By default it asks for the status of `path`. */
  readonly call?: () => ReturnType<typeof getFileInfoCall | typeof mkdirsCall>;
}

/** Does `work` while another client makes one call after the other. */
export async function measureClientLatencyDuring(
  { rpc, user, path, call = () => getFileInfoCall(path) }: OtherClient,
  work: () => Promise<unknown>,
): Promise<ConcurrentLatencyResult> {
  const connection = await LoadConnection.open(rpc, protocols.client, user);
  const waitsMs: number[] = [];
  let going = true;
  const asking = (async () => {
    while (going) {
      const { method, message } = call();
      const startMs = performance.now();
      await connection.call(method, message);
      waitsMs.push(performance.now() - startMs);
    }
  })();
  const startMs = performance.now();
  try {
    await work();
  } finally {
    going = false;
  }
  const tookMs = performance.now() - startMs;
  await asking;
  connection.close();
  waitsMs.sort((a, b) => a - b);
  const p99Ms = waitsMs[Math.floor(0.99 * waitsMs.length)] ?? 0;
  return { tookMs, maxMs: waitsMs.at(-1) ?? 0, p99Ms };
}
