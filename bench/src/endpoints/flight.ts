import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { makeTable, Table, tableToIPC } from 'apache-arrow';
import { cpuMs, rfsUp, runProgram, SERVER_AND_LOAD_CORES } from '../peers/index.js';
import { markdownTable } from '../report/index.js';

/**
 * How fast does a datanode send a stored Arrow file over Arrow Flight (`DoGet`), compared with the same file over
 * WebHDFS? `curl` reads both. All processes may use both cores.
 */
const { values } = parseArgs({
  options: { megabytes: { type: 'string', default: '512' }, rounds: { type: 'string', default: '5' } },
});
const PATH = '/table.arrow';
const BATCH_ROWS = 65_536;
const COLUMNS = 4;
const METHOD = '/arrow.flight.protocol.FlightService/DoGet';

const directory = mkdtempSync(join(tmpdir(), 'rfs-bench-flight-'));
const cluster = ['--no-restart', '--dir', join(directory, 'cluster'), '--datanodes', '1', '-D', 'dfs.replication=1'];
const { description, stop } = await rfsUp(cluster, SERVER_AND_LOAD_CORES);
try {
  const user = `user.name=${userInfo().username}`;
  const file = `${description.webhdfs}/webhdfs/v1${PATH}`;
  const created = await fetch(`${file}?op=CREATE&${user}`, { method: 'PUT', body: new Blob([arrowFile() as never]) });
  if (!created.ok) throw new Error(await created.text());
  const ticket = join(directory, 'ticket');
  writeFileSync(ticket, ticketOf(PATH));
  const { flight = '', pid = 0 } = description.datanodes[0] ?? {};
  const grpc = ['--http2-prior-knowledge', '-H', 'content-type: application/grpc', '--data-binary', `@${ticket}`];
  const ways = {
    WebHDFS: ['-L', `${file}?op=OPEN&${user}`],
    Flight: [...grpc, flight.replace('grpc:', 'http:') + METHOD],
  };
  const rows = Object.entries(ways).map(([name, words]) => ({ name, words, rates: [0], spentMs: [0] }));
  for (let round = 0; round <= Number(values.rounds); round++) {
    for (const { words, rates, spentMs } of rows) {
      const beforeMs = familyMs(pid);
      const rate = Number(await runProgram('curl', ['-sS', '-o', '/dev/null', '-w', '%{speed_download}', ...words]));
      // The first round starts the process that answers Flight requests.
      if (round === 0) continue;
      rates.push(rate / 1e6);
      spentMs.push(familyMs(pid) - beforeMs);
    }
  }
  const best = rows.map(({ name, rates, spentMs }) => [
    name,
    Math.max(...rates).toFixed(0),
    (Math.min(...spentMs.slice(1)) / 1000).toFixed(2),
  ]);
  process.stdout.write(markdownTable([[`${values.megabytes} MB over`, 'MB/s', 'cpu s of the datanode'], ...best]));
} finally {
  await stop();
  rmSync(directory, { recursive: true });
}

function arrowFile(): Uint8Array {
  const columns = Array.from({ length: COLUMNS }, (_, at) => [
    `c${at}`,
    Float64Array.from({ length: BATCH_ROWS }, (_row, row) => row * at),
  ]);
  const [batch] = makeTable(Object.fromEntries(columns) as Record<string, Float64Array>).batches;
  const count = Math.round((Number(values.megabytes) * 1e6) / (BATCH_ROWS * COLUMNS * 8));
  return tableToIPC(new Table(Array.from({ length: count }, () => batch as never)), 'file');
}

/** The request as a gRPC message: a Ticket whose only field is the JSON of a command. */
function ticketOf(path: string): Uint8Array {
  const json = JSON.stringify({ path });
  return Buffer.from([0, 0, 0, 0, json.length + 2, 0x0a, json.length, ...Buffer.from(json)]);
}

/** CPU time of a process and of those that it has started. */
function familyMs(pid: number): number {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return children.reduce((sum, child) => sum + cpuMs(Number(child)), cpuMs(pid));
}
