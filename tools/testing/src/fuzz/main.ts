import { parseArgs } from 'node:util';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { Failure, FailureError } from '@rfs/base/failure';
import { seededRandom, systemClock } from '@rfs/base/system';
import { DfsClient } from '@rfs/client/dfs';
import { REPLICATION_EC_POLICY } from '@rfs/protocol/erasure-coding';
import { SafeModeActionProto, type VersionResponseProto } from '@rfs/protocol/messages';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { DataTransferFuzzer } from './data-transfer-fuzzer.js';
import { DomainSocketFuzzer } from './domain-socket-fuzzer.js';
import { flightFuzzer } from './flight-fuzzer.js';
import type { ProtocolFuzzer } from './fuzzer.js';
import { HttpFuzzer } from './http-fuzzer.js';
import { kmsFuzzer } from './kms-fuzzer.js';
import { fuzzLogins } from './logins.js';
import { RpcFuzzer, servedRpcProtocols } from './rpc-fuzzer.js';
import { createFuzzBucketAndUploads, waitForIdleGateway } from './s3-bucket.js';
import { S3Fuzzer } from './s3-fuzzer.js';
import { type DomainSocketAddress, sendFuzzConversation, type TcpAddress } from './send-conversation.js';

/**
 * `main.js --seed S --frames N --rpc HOST:PORT --data HOST:PORT ...`: sends damaged and random frames to all ports of a
 * namenode, a datanode, the S3 gateway and the KMS. The same seed sends the same frames. Then it writes a file and reads it back. The exit code
 * is 1 when a daemon accepts no more connections or no longer works. With `--logins N --conf DIRECTORY --rpc HOST:PORT` it damages
 * logins at a namenode with Kerberos instead.
 */
const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    frames: { type: 'string', default: '10000' },
    logins: { type: 'string' },
    conf: { type: 'string', default: '' },
    rpc: { type: 'string', default: '' },
    /** The namenode’s ports for group members and HTTP, and the datanode’s ports for data, RPC and HTTP. */
    members: { type: 'string', default: '' },
    http: { type: 'string', default: '' },
    data: { type: 'string', default: '' },
    ipc: { type: 'string', default: '' },
    web: { type: 'string', default: '' },
    /** The datanode’s UNIX domain socket. */
    socket: { type: 'string', default: '' },
    flight: { type: 'string', default: '' },
    kms: { type: 'string', default: '' },
    s3: { type: 'string', default: '' },
    's3-admin': { type: 'string', default: '' },
    'access-key': { type: 'string', default: '' },
    'secret-key': { type: 'string', default: '' },
  },
});

/** How many conversations go on at the same time, so that the daemons’ timeouts run in parallel. */
const LANES = 192;
/** S3 gets its requests first. Valid calls among the others, such as evictWriters, would make its writes fail. */
const S3_SHARE = 0.1;
/** Flight gets its calls afterwards, and fewer: each needs a worker process, and most refusals end their worker. */
const FLIGHT_LANES = 2;
const FLIGHT_SHARE = 0.002;
const FILE_BYTES = 200_000;
const REAL = '/fuzz/real';

interface Target {
  readonly port: TcpAddress | DomainSocketAddress;
  readonly frames: ProtocolFuzzer;
}

const client = new DfsClient({
  authority: values.rpc,
  config: loadConfig(clientOptions, { properties: { 'dfs.replication': '1' }, system: { 'user.name': 'root' } }),
  user: 'root',
  clock: systemClock,
  random: seededRandom(`client ${values.seed} ${systemClock.nowMs()}`),
});

async function writeAndRead(path: string): Promise<void> {
  const content = Buffer.from(seededRandom(path).bytes(FILE_BYTES));
  // A valid random request may have given the root an erasure coding policy, which needs more datanodes.
  const out = await client.create(path, { overwrite: true, ecPolicyName: REPLICATION_EC_POLICY.name });
  await out.write(content);
  await out.close();
  const file = await client.open(path);
  let at = 0;
  for await (const piece of file.stream(0, FILE_BYTES)) {
    if (content.compare(piece, 0, piece.length, at, at + piece.length) !== 0) throw new Error(`${path}: other bytes`);
    at += piece.length;
  }
  if (at !== FILE_BYTES) throw new Error(`${path}: ${at} bytes of ${FILE_BYTES}`);
}

/** From HOST:PORT, or from a URI with them. */
function portOf(text: string): TcpAddress {
  const [host, port] = text.replace(/^.*[/@](?=[\d.]+:)|\/kms$/g, '').split(':') as [string, string];
  return { host, port: Number(port) };
}

/** The first call of a datanode. */
async function versionOf({ host, port }: TcpAddress): Promise<VersionResponseProto> {
  const identity = new RpcClientIdentity(seededRandom(values.seed));
  const options = { host, port, user: 'root', protocol: protocols.datanode, identity, clock: systemClock };
  const caller = new ReconnectingRpcClient(options, { firstMs: 0, maxMs: 0 });
  const answer = await callAsync(caller, protocols.datanode, 'versionRequest', {});
  caller.close();
  if (answer instanceof Failure) throw new FailureError(answer);
  return answer;
}

async function fuzz(): Promise<Record<string, number>> {
  await writeAndRead(REAL);
  const located = (await client.blockLocations(REAL, 0, FILE_BYTES)).blocks[0];
  const node = located?.locs[0];
  if (located === undefined || node === undefined) throw new Error(`${REAL} has no block`);
  const { info } = await versionOf(portOf(values.rpc));
  const sense = { block: located.b, storageInfo: info.storageInfo };
  const calls = new RpcFuzzer(servedRpcProtocols.namenode, sense);
  const s3 = new S3Fuzzer(values['access-key'], values['secret-key'], systemClock);
  await createFuzzBucketAndUploads(portOf(values.s3), s3);
  const targets = [
    { port: portOf(values.rpc), frames: calls, weight: 5 },
    { port: portOf(values.members), frames: calls, weight: 1 },
    { port: portOf(values.ipc), frames: new RpcFuzzer(servedRpcProtocols.datanode, sense), weight: 2 },
    { port: portOf(values.data), frames: new DataTransferFuzzer(located.b, node), weight: 4 },
    { port: { path: values.socket }, frames: new DomainSocketFuzzer(located.b), weight: 2 },
    { port: portOf(values.http), frames: new HttpFuzzer(''), weight: 2 },
    { port: portOf(values.web), frames: new HttpFuzzer(`namenoderpcaddress=${values.rpc}`), weight: 2 },
    { port: portOf(values.kms), frames: kmsFuzzer, weight: 2 },
  ].flatMap((target) => Array.from({ length: target.weight }, () => target));
  const counts = { frames: 0, conversations: 0, closed: 0, left: 0, refused: 0 };
  const send = async (lanes: number, frames: number, to: readonly Target[]): Promise<void> => {
    const wanted = counts.frames + frames;
    const lane = async (): Promise<void> => {
      while (counts.frames < wanted && counts.refused === 0) {
        const number = counts.conversations++;
        const target = to[number % to.length] as Target;
        const conversation = target.frames.conversation(seededRandom(`${values.seed}/${number}`));
        counts.frames += conversation.frames;
        counts[await sendFuzzConversation(target.port, conversation)]++;
      }
    };
    await Promise.all(Array.from({ length: lanes }, lane));
  };
  await send(LANES, Number(values.frames) * S3_SHARE, [{ port: portOf(values.s3), frames: s3 }]);
  await waitForIdleGateway(portOf(values['s3-admin']));
  await send(LANES, Number(values.frames) * (1 - S3_SHARE), targets);
  await send(FLIGHT_LANES, Number(values.frames) * FLIGHT_SHARE, [
    { port: portOf(values.flight), frames: flightFuzzer },
  ]);
  if (counts.refused > 0) throw new Error(`a daemon is gone after ${counts.frames} frames`);
  await client.safeMode(SafeModeActionProto.SAFEMODE_LEAVE);
  await writeAndRead(`/after-${values.seed}`);
  return counts;
}

try {
  const counts = await (values.logins === undefined
    ? fuzz()
    : fuzzLogins(portOf(values.rpc), values.conf, Number(values.logins), values.seed));
  process.stdout.write(`${JSON.stringify(counts)}\n`);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.stack : String(error)}\n`);
  process.stderr.write(`again: --seed ${values.seed} --frames ${values.frames}\n`);
  process.exitCode = 1;
} finally {
  client.close();
}
