import { readFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BalancerStatus, DatanodeStatus, EffectiveSetting, TopActivityReport } from '../../page/api/index.js';
import { mockDatanodes } from './datanodes.js';
import { mockDirectoryStatus, mockListing, mockQuotas, mockSpaceUsage } from './directories.js';
import { mockFederation } from './federation.js';
import { HOUR_MS, TIB } from './numbers.js';
import { mockNodeDetails, mockNodeHistory, mockProblemReport, mockTimelineEvents } from './operations.js';
import { mockMetricsHistory, mockMetricsSampleAt, mockOverview } from './overview.js';
import { mockQueryChangesAndS3KeyResponses } from './query-changes-s3-keys.js';

const WEB = fileURLToPath(new URL('../../web', import.meta.url));
const TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.webmanifest': 'application/manifest+json',
};

/** A mock namenode that serves only the console, for a simulated cluster of any size. */
export interface MockConsoleServer {
  readonly url: string;
  stop(): Promise<void>;
}

/**
 * Starts a mock namenode.
 * @param nowMs the fixed current time
 */
export async function startMockConsoleServer(datanodes: number, nowMs: number): Promise<MockConsoleServer> {
  const nodes = mockDatanodes(datanodes, nowMs);
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '/', 'http://localhost');
    if (pathname === '/api/v1/events') sendEvents(response, nodes, nowMs);
    else if (pathname === '/events') response.writeHead(200, { 'Content-Type': 'text/event-stream' }).flushHeaders();
    else if (pathname.startsWith('/api/v1/'))
      sendJson(response, mockResponse(pathname.slice(7), searchParams, nodes, nowMs));
    else if (pathname.startsWith('/webhdfs/v1'))
      sendJson(response, listing(pathname.slice(11), searchParams, nodes, nowMs));
    else sendFile(response, pathname);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function sendJson(response: ServerResponse, value: unknown): void {
  response.writeHead(value === undefined ? 404 : 200, { 'Content-Type': 'application/json' });
  response.end(JSON.stringify(value ?? {}));
}

function sendFile(response: ServerResponse, path: string): void {
  const type = TYPES[extname(path)];
  response.setHeader('Content-Type', type ?? 'text/html');
  response.end(readFileSync(WEB + (type === undefined ? '/index.html' : path)));
}

function sendEvents(response: ServerResponse, nodes: readonly DatanodeStatus[], nowMs: number): void {
  const overview = mockOverview(nodes, nowMs);
  response.writeHead(200, { 'Content-Type': 'text/event-stream' });
  const send = () => response.write(`event: overview\ndata: ${JSON.stringify(overview)}\n\n`);
  send();
  // A page that gets no updates shows the state as unknown.
  const timer = setInterval(send, 2000);
  response.once('close', () => clearInterval(timer));
  response.write(`event: sample\ndata: ${JSON.stringify(mockMetricsSampleAt(nowMs, overview))}\n\n`);
}

function mockResponse(path: string, query: URLSearchParams, nodes: readonly DatanodeStatus[], nowMs: number): unknown {
  const now = mockOverview(nodes, nowMs);
  const { usedBytes } = now.capacity;
  const datanode = nodes.find(({ name }) => name === query.get('name'));
  switch (path) {
    case '/overview':
      return now;
    case '/history':
      return mockMetricsHistory(query.get('range') ?? 'hour', Number(query.get('points')), now);
    case '/datanodes':
      return { atMs: nowMs, datanodes: nodes };
    case '/space':
      return mockSpaceUsage(query.get('path') ?? '/', usedBytes, nowMs);
    case '/quotas':
      return { quotas: mockQuotas(usedBytes) };
    case '/balance':
      return balanceOf(nodes, nowMs);
    case '/federation':
      return mockFederation(nowMs);
    case '/problems':
      return mockProblemReport(now);
    case '/timeline':
      return { events: mockTimelineEvents(nodes, nowMs) };
    case '/node':
      return mockNodeDetails(datanode, nowMs);
    case '/node/history':
      return mockNodeHistory(datanode !== undefined, query.get('range') ?? 'hour', now);
    case '/busiest':
      return busiestOf(nodes.length);
    case '/settings':
      return { namenode: 'namenode1', settings: SETTINGS };
    case '/me':
      return { authMethod: 'SIMPLE', user: 'alice', superuser: true };
    case '/members/new':
      return NEW_MEMBER;
    default:
      return mockQueryChangesAndS3KeyResponses(nowMs)[path];
  }
}

function listing(path: string, query: URLSearchParams, nodes: readonly DatanodeStatus[], nowMs: number): unknown {
  const directory = decodeURIComponent(path).replace(/\/$/, '') || '/';
  switch (query.get('op')) {
    case 'GETFILESTATUS':
      return { FileStatus: mockDirectoryStatus(nowMs) };
    case 'LISTSTATUS_BATCH': {
      const { usedBytes } = mockOverview(nodes, nowMs).capacity;
      const { entries, remaining } = mockListing(directory, query.get('startAfter'), usedBytes, nowMs);
      const partialListing = { FileStatuses: { FileStatus: entries } };
      return { DirectoryListing: { partialListing, remainingEntries: remaining } };
    }
    default:
      return {};
  }
}

function balanceOf(nodes: readonly DatanodeStatus[], nowMs: number): BalancerStatus {
  const full = nodes.map((node) => (100 * node.usedBytes) / node.capacityBytes).sort((a, b) => a - b);
  const [min = 0] = full;
  const running = nodes.length > 100;
  return {
    running,
    startedMs: running ? nowMs - HOUR_MS : null,
    endedMs: null,
    threshold: 5,
    movedBytes: running ? 38.4 * TIB : 0,
    leftBytes: running ? 102 * TIB : null,
    result: null,
    spreadPercent: nodes.length === 0 ? null : { min, median: full[full.length >> 1] ?? 0, max: full.at(-1) ?? 0 },
  };
}

function busiestOf(nodes: number): TopActivityReport {
  const counted = (names: readonly string[]) =>
    names.map((name, index) => ({ name, count: Math.round((nodes * 9100) / (1 + index) ** 1.3) }));
  const usual = { minutes: 5, throttles: [], unreachable: [] };
  if (nodes === 0) return { ...usual, operations: [], users: [], jobs: [], directories: [] };
  return {
    ...usual,
    jobs: counted(['application_1795263000000_0412', 'application_1795263000000_0398', 'nightly-export']),
    users: counted(['etl', 'research', 'flume', 'alice', 'finance', 'bob']).map((user) => ({
      ...user,
      operations: [],
    })),
    operations: counted(['getFileInfo', 'getBlockLocations', 'getListing', 'addBlock', 'complete', 'rename']),
    directories: counted(['/warehouse/orders', '/logs/web', '/warehouse/clicks', '/tmp/spark', '/models/ranking']).map(
      ({ name, count }) => ({ path: name, count }),
    ),
  };
}

const NEW_MEMBER = {
  steps: [
    'Copy the configuration of an existing namenode to the new machine, and add a name for the new namenode to it.',
    'Copy the cluster secret into the empty name directory.',
    'Start the new namenode. It joins the group automatically, and becomes a voter once it has caught up.',
  ],
  commands: ['scp OLD:/data/name/cluster-secret /data/name/', 'rfs namenode --id NEW'],
};

const SETTINGS: readonly EffectiveSetting[] = [
  ['dfs.blocksize', '268435456', '134217728', 'Block size of new files.'],
  ['dfs.namenode.handler.count', '64', '10', 'Number of concurrent calls.'],
  ['dfs.permissions.superusergroup', 'ops', 'supergroup', 'The group of superusers.'],
  ['fs.trash.interval', '4320', '0', 'Minutes that deleted files stay in the trash.'],
].map(([name, value, usual, meaning]) => ({
  name: name as string,
  value: value as string,
  default: usual as string,
  source: '/etc/rfs/hdfs-site.xml',
  meaning: meaning as string,
}));
