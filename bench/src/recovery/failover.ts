import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { systemClock, systemRandom } from '@rfs/base/system';
import { NamenodeGroup } from '@rfs/client/namenodes';
import { clientSettings } from '@rfs/client/settings';
import { HAServiceStateProto } from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { LoadConnection } from '../load/index.js';
import { option, parseOptions } from '../options/index.js';
import { readClusterDescription, sleep, startRfsQuorum } from '../peers/index.js';
import { formatRounds, markdownTable } from '../report/index.js';

/**
 * How long after kill -9 of the leader are changes served again? The client of rfs makes one directory after another at the
 * leader, without pause. The time runs from the kill to the answer to the first change that began after it.
 */
const options = parseOptions({
  rounds: option.number(20),
  /** Stops the leader's process instead of killing it. Its connections stay open, as after the loss of a machine. */
  hang: option.flag(),
});
const BEFORE_MS = 500;
const POLL_MS = 50;
const TIMEOUT_MS = 60_000;
const USER = userInfo().username;

const directory = mkdtempSync(join(tmpdir(), 'rfs-bench-failover-'));
const group = await startRfsQuorum(directory, true);
try {
  const rpcs = [group.active, ...group.others].map(({ rpc }) => rpc);
  const takenMs: number[] = [];
  for (let run = 0; run < options.rounds; run++) {
    const leader = await awaitAllMembers(rpcs);
    takenMs.push(await killAndWrite(rpcs, leader, run));
    process.stderr.write(`${(takenMs.at(-1) as number).toFixed(0)} ms\n`);
  }
  const row = `from ${options.hang ? 'SIGSTOP' : 'SIGKILL'} of the leader to the first change, ms`;
  process.stdout.write(
    markdownTable([
      [`${takenMs.length} rounds`, 'rfs'],
      [row, formatRounds(takenMs)],
    ]),
  );
} finally {
  await group.stop();
  rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
}

async function killAndWrite(rpcs: readonly string[], leader: string, run: number): Promise<number> {
  const addresses = [leader, ...rpcs.filter((rpc) => rpc !== leader)].map((rpc) => {
    const [host, port] = rpc.split(':') as [string, string];
    return { host, port: Number(port) };
  });
  const settings = clientSettings(loadConfig(clientOptions, {}));
  const world = { clock: systemClock, random: systemRandom() };
  const client = new NamenodeGroup({ addresses, name: 'bench', user: USER, settings, ...world });
  let number = 0;
  const change = () =>
    client.call('mkdirs', { src: `/failover/r${run}/d${number++}`, masked: { perm: 0o755 }, createParent: true });
  for (const endMs = performance.now() + BEFORE_MS; performance.now() < endMs;) await change();
  signal(leader, options.hang ? 'SIGSTOP' : 'SIGKILL');
  const killedMs = performance.now();
  await change();
  const tookMs = performance.now() - killedMs;
  client.close();
  if (options.hang) signal(leader, 'SIGKILL');
  return tookMs;
}

function signal(rpc: string, name: NodeJS.Signals): void {
  const { pid } = readClusterDescription(directory).namenodes.find((namenode) => namenode.rpc === rpc) ?? {};
  if (pid === undefined) throw new Error(`no namenode has the address ${rpc}`);
  process.kill(pid, name);
}

/** Waits until all namenodes answer and one is the leader. Returns the leader's address. */
async function awaitAllMembers(rpcs: readonly string[]): Promise<string> {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  for (;;) {
    const states = await Promise.all(rpcs.map(stateOf));
    const leader = rpcs[states.indexOf(HAServiceStateProto.ACTIVE)];
    if (leader !== undefined && !states.includes(undefined)) return leader;
    if (performance.now() > deadlineMs) throw new Error('the group is not whole again');
    await sleep(POLL_MS);
  }
}

async function stateOf(rpc: string): Promise<HAServiceStateProto | undefined> {
  let connection: LoadConnection | undefined;
  try {
    connection = await LoadConnection.open(rpc, protocols.haService, USER);
    return (await connection.call<{ state: HAServiceStateProto }>('getServiceStatus', {})).state;
  } catch {
    return undefined;
  } finally {
    connection?.close();
  }
}
