import assert from 'node:assert/strict';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { type ExceptionCode, refusalError } from '@rfs/protocol/exceptions';
import { HttpAuthenticator } from '@rfs/protocol/http';
import fastify, { type FastifyInstance } from 'fastify';
import { datanodeWebHdfsPlugin } from '../datanode/index.js';
import { namenodeWebHdfsPlugin } from '../namenode/index.js';
import type { DfsDataClient } from '../operations/index.js';
import { DEFAULT_VALIDATION_PATTERNS } from '../parameters/index.js';
import {
  deliberateDifferencesFromApache,
  parseRecordedRefusal,
  type RecordedExchange,
  type RecordedResponse,
  recordedApacheExchanges,
  sendRawRequest,
} from './responses.fixture.js';
import { ApacheReplayClientService } from './service.fixture.js';

const service = new ApacheReplayClientService();
let namenode: FastifyInstance;
let datanode: FastifyInstance;
let current: RecordedResponse | undefined;
let uploaded = '';

/** Files that give the same responses as Apache's datanode. */
const files: DfsDataClient = {
  open: async (path) => {
    refuseAsRecorded();
    const body = current?.status === 200 ? (current.body ?? '') : '';
    const offset = Number(/offset=(\d+)/.exec(currentRequest)?.[1] ?? 0);
    const content = path === '/d/empty' ? '' : '.'.repeat(offset) + body;
    return {
      lengthBytes: content.length,
      async *stream(position, lengthBytes) {
        yield Buffer.from(content.slice(position, position + lengthBytes));
      },
    };
  },
  create: async () => writer(),
  append: async () => writer(),
  fileChecksum: async () => {
    refuseAsRecorded();
    const { FileChecksum } = JSON.parse(current!.body!) as { FileChecksum: { algorithm: string; bytes: string } };
    return { algorithm: FileChecksum.algorithm, bytes: Buffer.from(FileChecksum.bytes, 'hex').subarray(0, 28) };
  },
};
let currentRequest = '';

function writer() {
  refuseAsRecorded();
  uploaded = '';
  return {
    write: async (bytes: Uint8Array) => {
      uploaded += Buffer.from(bytes).toString();
    },
    close: async () => undefined,
    abort: () => undefined,
  };
}

function refuseAsRecorded(): void {
  const refusal = parseRecordedRefusal(current!);
  if (refusal === undefined || refusal.exception === 'EOFException') return;
  throw refusalError(refusal.exception as ExceptionCode, refusal.message ?? '');
}

const silent = { error: (text: string, facts: unknown) => assert.fail(`${text} ${JSON.stringify(facts)}`) } as never;

before(async () => {
  namenode = fastify();
  await namenode.register(async (scope) =>
    namenodeWebHdfsPlugin({
      service,
      datanodes: {
        choose: () => ({
          uuid: 'uuid',
          hostName: 'localhost',
          ipAddress: '127.0.0.1',
          transferPort: 7,
          infoPort: 7,
          infoSecurePort: 0,
        }),
      },
      rpcAddress: () => 'host:7',
      random: seededRandom(1),
      logger: silent,
      defaults: { replication: 1, homePrefix: '/user' },
      defer: setImmediate,
      authenticator: new HttpAuthenticator({ staticUser: 'dr.who' }),
      patterns: DEFAULT_VALIDATION_PATTERNS,
    })(scope),
  );
  await namenode.listen({ host: '127.0.0.1', port: 0 });
  datanode = fastify();
  await datanode.register(async (scope) =>
    datanodeWebHdfsPlugin({
      fileSystems: {
        acquire: () => ({ files, stateId: () => -1, observeStateId: () => undefined, release: () => undefined }),
      },
      defaultAuthority: 'host:7',
      isOwnNamenode: () => true,
      staticUser: 'dr.who',
      patterns: DEFAULT_VALIDATION_PATTERNS,
      logger: silent,
    })(scope),
  );
  await datanode.listen({ host: '127.0.0.1', port: 0 });
});

after(async () => {
  await namenode.close();
  await datanode.close();
});

function portOf(app: FastifyInstance): number {
  return (app.server.address() as AddressInfo).port;
}

/** The parts of a response that are compared with Apache's response. */
function compared({ status, type, location, body }: RecordedResponse): RecordedResponse {
  return {
    status,
    ...(type === undefined ? {} : { type }),
    ...(location === undefined ? {} : { location }),
    ...(body === undefined ? {} : { body }),
  };
}

async function callNamenode(step: RecordedExchange): Promise<void> {
  const [method, path] = step.request.split(' ') as [string, string];
  service.step = step;
  service.unexpected = undefined;
  const body = method === 'PUT' || method === 'POST' ? '' : undefined;
  const found = await sendRawRequest(portOf(namenode), method, `/webhdfs/v1${path}`, { body });
  assert.equal(service.unexpected, undefined);
  const [expected] = step.answers;
  const wanted = deliberateDifferencesFromApache[step.request];
  if (wanted === undefined || wanted.byNamenode) assert.deepEqual(compared(found), expected);
  else assert.equal(found.status, wanted.status, wanted.why);
}

async function callDatanode(step: RecordedExchange): Promise<void> {
  const [method] = step.request.split(' ') as [string];
  const expected = step.answers[1]!;
  current = expected;
  const path = step.answers[0]!.location!.replace('http://host:7', '');
  currentRequest = path;
  const found = await sendRawRequest(portOf(datanode), method, path, { body: step.body });
  assert.deepEqual(compared(found), expected);
  if (step.body !== undefined && expected.status < 300) assert.equal(uploaded, step.body);
}

for (const step of recordedApacheExchanges) {
  test(step.request.slice(0, 200), async () => {
    await callNamenode(step);
    if (step.answers.length > 1) await callDatanode(step);
  });
}
