import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, before, test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import type { DfsClient } from '@rfs/client/dfs';
import * as messages from '@rfs/protocol/messages';
import { callAsync, type MessageOf, protocols, type ReconnectingRpcClient } from '@rfs/protocol/rpc';
import {
  encodePacketBuffers,
  Op,
  ReceiveBuffer,
  ReceiveSegmentPool,
  writeDataTransferOp,
} from '@rfs/protocol/transfer';
import { dfsClientOf, ProcessCluster, rpcClientOf, until } from './cluster/index.js';

type Methods = typeof protocols.client.methods;
type Located = messages.LocatedBlockProto;
const Stage = messages.OpWriteBlockProto_BlockConstructionStage;
const [GOOD, BAD] = [Buffer.from('pay 100 to ann'), Buffer.from('pay 999 to eve')];
const NONE = new Uint8Array(0);
const REFUSED = /eve is no longer writing/;
const clientName = 'writer';

let cluster: ProcessCluster;
let client: DfsClient;
let eve: ReconnectingRpcClient;

before(async () => {
  const settings = ['dfs.block.access.token.enable=true', 'dfs.heartbeat.interval=200ms'];
  cluster = await ProcessCluster.start('--datanodes', '2', ...settings.flatMap((setting) => ['-D', setting]));
  client = dfsClientOf(cluster);
  eve = rpcClientOf(cluster, cluster.rpc, 'eve');
  await client.setPermission('/', 0o777);
});

after(async () => {
  client.close();
  eve.close();
  await cluster.stop();
});

async function call<Name extends keyof Methods & string>(name: Name, request: MessageOf<Methods[Name]['request']>) {
  const response = await callAsync(eve, protocols.client, name, request);
  assert.ok(!isFailure(response), JSON.stringify(response));
  return response as MessageOf<Methods[Name]['response']>;
}

/** Sends a request to a data port. `next` returns null when the datanode has closed the connection. */
function send(datanode: messages.DatanodeInfoProto, encode: (writer: ByteWriter) => void) {
  const socket = connect(datanode.id.xferPort, datanode.id.ipAddr);
  const [chunks, reader, writer] = [
    socket[Symbol.asyncIterator](),
    new ReceiveBuffer(new ReceiveSegmentPool()),
    new ByteWriter(512),
  ];
  encode(writer);
  socket.write(writer.copy());
  async function next<Message>(codec: Parameters<typeof reader.nextMessage<Message>>[0]): Promise<Message | null> {
    for (;;) {
      const message = reader.nextMessage(codec);
      if (message !== null) return message;
      const { value } = await chunks.next().catch(() => ({ value: undefined }));
      if (value === undefined) return null;
      reader.append(value);
    }
  }
  return { socket, next };
}

/** Sets up a pipeline of one datanode. `finish` sends the bytes, and returns true if the replica was finalized. */
async function openPipeline(
  { b, blockToken: token }: Located,
  datanode: messages.DatanodeInfoProto,
  more: Partial<messages.OpWriteBlockProto> = {},
) {
  const { socket, next } = send(datanode, (writer) =>
    writeDataTransferOp(writer, Op.WRITE_BLOCK, messages.OpWriteBlockProto, {
      header: { baseHeader: { block: b, token }, clientName },
      ...{ stage: Stage.PIPELINE_SETUP_CREATE, pipelineSize: 1, minBytesRcvd: 0, maxBytesRcvd: 0 },
      ...{ targets: [], targetStorageTypes: [], targetPinnings: [], targetStorageIds: [] },
      latestGenerationStamp: 0,
      requestedChecksum: { type: messages.ChecksumTypeProto.CHECKSUM_CRC32C, bytesPerChecksum: 512 },
      ...more,
    }),
  );
  const refusal = (await next(messages.BlockOpResponseProto))?.message ?? '';
  const finish = async (bytes: Buffer): Promise<boolean> => {
    const last = encodePacketBuffers(1, bytes.length, NONE, NONE, true);
    socket.write(Buffer.concat([...encodePacketBuffers(0, 0, NONE, bytes), ...last]));
    await next(messages.PipelineAckProto);
    const ack = await next(messages.PipelineAckProto);
    socket.destroy();
    return ack?.seqno === 1 && ack.reply[0] === messages.Status.SUCCESS;
  };
  return { refusal, finish };
}

/** Writes one replica of a file. Before `close`, the writer can collect more tokens. */
async function write(src: string) {
  const file = { src, clientName };
  const layout = { replication: 1, blockSize: 1 << 20, cryptoProtocolVersion: [] };
  await call('create', { ...file, ...layout, masked: { perm: 0o644 }, createFlag: 1, createParent: false });
  const { block } = await call('addBlock', { ...file, excludeNodes: [], favoredNodes: [], flags: [] });
  const holder = block.locs[0]!;
  assert.ok(await (await openPipeline(block, holder)).finish(GOOD));
  const more = { existings: [holder], existingStorageUuids: block.storageIDs, excludes: [], numAdditionalNodes: 1 };
  const { block: transfer } = await call('getAdditionalDatanode', { ...file, blk: block.b, ...more });
  const other = transfer.locs.find(({ id }) => id.datanodeUuid !== holder.id.datanodeUuid)!;
  const last = { ...block.b, numBytes: GOOD.length };
  const close = () => until('the file is closed', async () => (await call('complete', { ...file, last })).result);
  return { block, last, transfer, holder, other, close };
}

async function assertUnchanged(path: string, replicas: number): Promise<void> {
  const { blocks } = await client.blockLocations(path, 0, 1);
  assert.deepEqual([blocks[0]?.corrupt, blocks[0]?.locs.length], [false, replicas]);
  const read = Buffer.alloc(GOOD.length);
  await (await client.open(path)).read(0, read);
  assert.deepEqual(read, GOOD);
}

test('a replica that is begun before or after the close is not finalized after it, and makes room for a repair', async () => {
  const { block, other, close } = await write('/created');
  const early = await openPipeline(block, other);
  await close();
  assert.equal(await early.finish(BAD), false);
  const late = await openPipeline(block, other);
  assert.equal(late.refusal === '' && (await late.finish(BAD)), false);
  await assertUnchanged('/created', 1);
  await client.setReplication('/created', 2);
  await until(
    'the block is repaired',
    async () => (await client.blockLocations('/created', 0, 1)).blocks[0]!.locs.length > 1,
  );
  await assertUnchanged('/created', 2);
});

test('a former writer cannot begin a replica with a fresh token for a newer generation stamp', async () => {
  const { block, other, close } = await write('/restamped');
  const { block: stamped } = await call('updateBlockForPipeline', { block: block.b, clientName });
  await close();
  assert.match((await openPipeline(stamped, other)).refusal, REFUSED);
});

test('a former writer can neither reopen nor copy a replica, also while another user appends', async () => {
  const { block, last, transfer, holder, other, close } = await write('/reopened');
  const { block: stamped } = await call('updateBlockForPipeline', { block: block.b, clientName });
  await close();
  const lengths = { minBytesRcvd: GOOD.length, maxBytesRcvd: GOOD.length };
  const tryAll = async (): Promise<void> => {
    for (const stage of [
      Stage.PIPELINE_SETUP_APPEND,
      Stage.PIPELINE_SETUP_APPEND_RECOVERY,
      Stage.PIPELINE_CLOSE_RECOVERY,
    ]) {
      const more = { stage, ...lengths, latestGenerationStamp: stamped.b.generationStamp };
      assert.match((await openPipeline({ ...stamped, b: last }, holder, more)).refusal, REFUSED);
    }
    const header = { baseHeader: { block: last, token: transfer.blockToken }, clientName };
    const request = { header, targets: [other], targetStorageTypes: [], targetStorageIds: [] };
    const copy = send(holder, (writer) =>
      writeDataTransferOp(writer, Op.TRANSFER_BLOCK, messages.OpTransferBlockProto, request),
    );
    assert.equal(await copy.next(messages.BlockOpResponseProto), null);
  };
  await tryAll();
  await assertUnchanged('/reopened', 1);
  const appender = await client.append('/reopened');
  await tryAll();
  await appender.write(GOOD);
  await appender.close();
  await assertUnchanged('/reopened', 1);
});

test("a reader's false report does not make a block corrupt", async () => {
  const { block, close } = await write('/reported');
  await close();
  await call('reportBadBlocks', { blocks: [block] });
  await assertUnchanged('/reported', 1);
});
