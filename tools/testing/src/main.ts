import { CrashTolerantNamenodeClient } from './load/index.js';

/**
 * `main.js HOST:PORT COUNT`: makes COUNT directories over several connections at once. Prints as JSON which call of which
 * client made which directory. Used by the check of a system call trace.
 */
const [rpc = '', count = '0'] = process.argv.slice(2);
const CONNECTIONS = 4;
const LANES = 8;

const clients = await Promise.all(Array.from({ length: CONNECTIONS }, (_, index) => makeDirectories(index)));
process.stdout.write(`${JSON.stringify(clients)}\n`);

async function makeDirectories(index: number): Promise<{ clientId: string; calls: Record<number, string> }> {
  const caller = new CrashTolerantNamenodeClient(rpc);
  const calls: Record<number, string> = {};
  let left = Number(count) / CONNECTIONS;
  const lane = async (): Promise<void> => {
    while (left-- > 0) {
      const callId = caller.identity.nextCallId();
      const path = `/traced-${index}-${String(callId).padStart(6, '0')}`;
      if ((await caller.mkdirs(path, callId)) !== 'done') throw new Error(`${path}: the connection ended`);
      calls[callId] = path;
    }
  };
  await Promise.all(Array.from({ length: LANES }, lane));
  caller.close();
  return { clientId: Buffer.from(caller.identity.clientId).toString('hex'), calls };
}
