import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { parseSystemName, rfsUp, SERVER_AND_LOAD_CORES, sleep } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/** What does a cluster cost that nobody uses? All versions of rfs in `--peers` run at the same time. */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'rfs' },
    namenodes: { type: 'string', default: '1,3' },
    seconds: { type: 'string', default: '30' },
  },
});
/** V8 collects the garbage of the start during this time. */
const SETTLE_MS = 40_000;
const seconds = Number(values.seconds);

const scratch = mkdtempSync(join(tmpdir(), 'rfs-bench-idle-'));
const stops: (() => Promise<void>)[] = [];
try {
  const daemons: { readonly name: string; readonly pid: number }[] = [];
  for (const { name, checkout } of values.peers.split(',').map(parseSystemName)) {
    for (const count of values.namenodes.split(',')) {
      const args = ['--namenodes', count, '--datanodes', '1', '--dir', join(scratch, `${name}-${count}`)];
      const { description, stop } = await rfsUp(args, SERVER_AND_LOAD_CORES, checkout);
      stops.push(stop);
      const cluster = `${name}, group of ${count}`;
      for (const { state, pid } of description.namenodes) daemons.push({ name: `${cluster}: ${state}`, pid });
      for (const { pid } of description.datanodes) daemons.push({ name: `${cluster}: datanode`, pid });
    }
  }
  await sleep(SETTLE_MS);
  const before = daemons.map(({ pid }) => usedBy(pid));
  await sleep(seconds * 1000);
  const rows = daemons.map(({ name, pid }, at) => {
    const { nanos, turns } = usedBy(pid);
    const percent = (100 * (nanos - before[at]!.nanos)) / (seconds * 1e9);
    return [name, percent.toFixed(2), ((turns - before[at]!.turns) / seconds).toFixed(1)];
  });
  process.stdout.write(markdownTable([['daemon', '% of a core', 'wake-ups/s'], ...rows]));
} finally {
  await Promise.all(stops.map((stop) => stop()));
  rmSync(scratch, { recursive: true, force: true });
}

/** How long and how often the threads of a process have run. Clock ticks would be too coarse. */
function usedBy(pid: number): { nanos: number; turns: number } {
  const used = { nanos: 0, turns: 0 };
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const [nanos, , turns] = readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ');
    used.nanos += Number(nanos);
    used.turns += Number(turns);
  }
  return used;
}
