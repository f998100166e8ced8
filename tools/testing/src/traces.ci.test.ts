import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { ProcessCluster, runRfs, STABLE_LEADER_ARGS, until } from './cluster/index.js';

/** A span, as far as it matters here. */
interface SpanJson {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
}

interface Sent {
  readonly resourceSpans: readonly {
    readonly resource: { readonly attributes: readonly { readonly key: string; readonly value: object }[] };
    readonly scopeSpans: readonly { readonly spans: readonly SpanJson[] }[];
  }[];
}

/** The collector here reads only JSON. The daemons inherit the variable. */
const AS_JSON = { OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json' };
Object.assign(process.env, AS_JSON);

const directory = mkdtempSync(join(tmpdir(), 'rfs-traces-'));
const file = join(directory, 'file');
const auditLog = join(directory, 'audit.log');
const spans: (SpanJson & { readonly service: string })[] = [];
const collector = createServer(async (request, response) => {
  let text = '';
  for await (const piece of request.setEncoding('utf8')) text += piece;
  for (const { resource, scopeSpans } of (JSON.parse(text) as Sent).resourceSpans) {
    const { value } = resource.attributes.find(({ key }) => key === 'service.name')!;
    const [service] = Object.values(value) as [string];
    for (const span of scopeSpans.flatMap((scope) => scope.spans)) spans.push({ ...span, service });
  }
  response.end('{}');
});
let cluster: ProcessCluster;
let endpoint: string;

before(async () => {
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  endpoint = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  writeFileSync(file, 'some bytes');
  const settings = [`rfs.tracing.endpoint=${endpoint}`, `rfs.audit.file=${auditLog}`].flatMap((each) => ['-D', each]);
  cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '3', ...STABLE_LEADER_ARGS, ...settings);
});

after(async () => {
  await cluster?.stop();
  rmSync(directory, { recursive: true });
});

async function shell(words: readonly string[], environment: Readonly<Record<string, string>>): Promise<void> {
  const { code, err } = await runRfs(['fs', '--conf', cluster.description.conf, ...words], {
    ...AS_JSON,
    ...environment,
  });
  assert.deepEqual([code, err], [0, '']);
}

/** The least number of spans in a trace, by service and span name. A client repeats `complete` until its block is reported. */
type Expected = Readonly<Record<string, number>>;

/** The ids of the traces that commands with this name have begun. */
function tracesOf(root: string): string[] {
  return spans.filter(({ name }) => name === root).map(({ traceId }) => traceId);
}

/**
 * Waits until the trace of a command has come from all processes: it has the expected spans, and only the first one has
 * no parent. Returns the id of the trace.
 */
async function wholeTrace(root: string, expected: Expected): Promise<string> {
  await until(`the trace of ${root} has come: ${JSON.stringify(expected)}`, () => {
    const [id] = tracesOf(root);
    const trace = spans.filter(({ traceId }) => traceId === id);
    const ids = new Set(trace.map(({ spanId }) => spanId));
    const withoutParent = trace.filter(({ parentSpanId }) => parentSpanId === undefined || !ids.has(parentSpanId));
    const counts = Object.keys(expected).map((key) => trace.filter((span) => key === `${span.service} ${span.name}`));
    return (
      withoutParent.length === 1 && Object.values(expected).every((count, index) => counts[index]!.length >= count)
    );
  });
  return tracesOf(root)[0]!;
}

test('a put and a get are one trace each, over namenodes, journals and datanodes', async () => {
  const traced = { OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_SERVICE_NAME: 'job' };
  await shell(['-put', file, '/file'], traced);
  const put = await wholeTrace('rfs fs -put', {
    'job create': 1,
    'job addBlock': 1,
    'job pipeline': 1,
    'job complete': 1,
    'rfs-datanode write block': 3,
    // The file is created, gets a block, is completed, and gets its name.
    'rfs-namenode journal quorum': 4,
    'rfs-namenode store': 4,
  });
  assert.match(readFileSync(auditLog, 'utf8'), new RegExp(`cmd=create\tsrc=/file.*\ttrace_id=${put}\n`));
  await shell(['-get', '/file', join(directory, 'copy')], traced);
  const get = await wholeTrace('rfs fs -get', { 'job read block': 1, 'rfs-datanode read block': 1 });

  // Over WebHDFS, the redirect of the namenode hands the trace on to a datanode.
  const url = `${cluster.description.webhdfs.replace('http:', 'webhdfs:')}/file`;
  await shell(['-cat', url], traced);
  const web = await wholeTrace('rfs fs -cat', {
    'job GET OPEN': 1,
    'rfs-namenode GET OPEN': 1,
    'rfs-datanode GET OPEN': 1,
  });

  // The sampler of a client also decides for the servers.
  await shell(['-stat', '/file'], { ...traced, OTEL_TRACES_SAMPLER: 'always_off' });
  await shell(['-ls', '/file'], traced);
  const ls = await wholeTrace('rfs fs -ls', { 'rfs-namenode getFileInfo': 1 });
  // While a call is slow, its client asks whether the namenode is alive.
  const calls = spans.filter(({ name }) => name !== 'getHAServiceState');
  const others = calls.filter(({ traceId }) => ![put, get, web, ls].includes(traceId));
  assert.deepEqual(others, [], 'spans of other traces');
});

test('the cluster works normally when the trace collector is unavailable', async () => {
  collector.close();
  collector.closeAllConnections();
  await shell(['-put', file, '/other'], { OTEL_EXPORTER_OTLP_ENDPOINT: endpoint });
  await shell(['-test', '-e', '/other'], {});
});
