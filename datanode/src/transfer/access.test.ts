import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { afterEach, mock, test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import { seededRandom, systemClock, VirtualClock } from '@rfs/base/system';
import * as messages from '@rfs/protocol/messages';
import { AccessModeProto as Mode, Status, type TokenProto } from '@rfs/protocol/messages';
import {
  type DataTransferLogin,
  digestCredentials,
  encryptionKeyLogin,
  QOPS,
  type Qop,
  runDataTransferSaslClient,
  SASL_TRANSFER_MAGIC,
} from '@rfs/protocol/sasl';
import { BlockKeys, type BlockOperation, blockTokenLogin, EMPTY_TOKEN } from '@rfs/protocol/tokens';
import { DataConnection, Op, writeDelimitedMessage } from '@rfs/protocol/transfer';
import { createTestAccessControl, TEST_BLOCK_KEYS, type TestSecuritySettings } from './access.fixture.js';
import {
  replicaDataPathOnNode,
  TestBlockWriter,
  type TestWriteOptions,
  testBlock,
  testClientContext,
  testData,
  writeTestBlock,
} from './client.fixture.js';
import { TEST_BLOCK_POOL_ID, TransferTestDatanode } from './node.fixture.js';
import { blockToProto } from './proto-conversions.js';
import { requiredAccessForRead } from './requested-access.js';
import { copyReplicaToDatanodes } from './sending/replica-copier.js';

type Message = messages.DataTransferEncryptorMessageProto;
const Message = messages.DataTransferEncryptorMessageProto;
const Stage = messages.OpWriteBlockProto_BlockConstructionStage;
const CREATE = Stage.PIPELINE_SETUP_CREATE;
const ALL_MODES = Object.values(Mode);
const DATA = testData(700_000);
const block = blockToProto(testBlock(1, 1001, DATA.length));
const keys = new BlockKeys(TEST_BLOCK_KEYS, { encoding: 'legacy' }, systemClock);
const client = testClientContext();
const nodes: TransferTestDatanode[] = [];

afterEach(async () => {
  for (const connection of client.connections) connection.destroy();
  await Promise.all(nodes.splice(0).map((node) => node.end()));
});

async function start(security: TestSecuritySettings): Promise<TransferTestDatanode> {
  const node = await TransferTestDatanode.start(`node${nodes.length}`, ['DISK'], {}, security);
  nodes.push(node);
  return node;
}

const connect = (node: TransferTestDatanode): Promise<DataConnection> =>
  DataConnection.connect(client, '127.0.0.1', node.port, 60_000);

/** @param change is applied to the client's messages */
async function logIn(
  node: TransferTestDatanode,
  login: DataTransferLogin,
  change = (message: Message) => message,
): Promise<DataConnection> {
  const connection = await connect(node);
  connection.send(Buffer.from((SASL_TRANSFER_MAGIC >>> 0).toString(16), 'hex'));
  const send = (message: Message) => connection.sendMessage(Message, change(message));
  connection.protect(await runDataTransferSaslClient({ send, next: () => connection.nextMessage(Message) }, login));
  return connection;
}

/** Every operation, with the mode that it needs. */
function operations(
  node: TransferTestDatanode,
  token: TokenProto | undefined,
): [Mode, (connection: DataConnection) => void][] {
  const base = { block, token };
  const header = { baseHeader: base, clientName: 'client' };
  const targets = { targets: [], targetStorageTypes: [], targetStorageIds: [] };
  const write = {
    header,
    ...targets,
    stage: CREATE,
    pipelineSize: 1,
    minBytesRcvd: 0,
    maxBytesRcvd: 0,
    latestGenerationStamp: 0,
    requestedChecksum: { type: messages.ChecksumTypeProto.CHECKSUM_CRC32C, bytesPerChecksum: 512 },
    targetPinnings: [],
  };
  const replace = { header: base, delHint: '', source: node.info };
  return [
    [Mode.READ, (to) => to.sendOp(Op.READ_BLOCK, messages.OpReadBlockProto, { header, offset: 0, len: 1 })],
    [Mode.READ, (to) => to.sendOp(Op.BLOCK_CHECKSUM, messages.OpBlockChecksumProto, { header: base })],
    [Mode.WRITE, (to) => to.sendOp(Op.WRITE_BLOCK, messages.OpWriteBlockProto, write)],
    [Mode.COPY, (to) => to.sendOp(Op.COPY_BLOCK, messages.OpCopyBlockProto, { header: base })],
    [Mode.COPY, (to) => to.sendOp(Op.TRANSFER_BLOCK, messages.OpTransferBlockProto, { header, ...targets })],
    [Mode.REPLACE, (to) => to.sendOp(Op.REPLACE_BLOCK, messages.OpReplaceBlockProto, replace)],
  ];
}

async function statusOf(connection: DataConnection, send: (connection: DataConnection) => void): Promise<Status> {
  send(connection);
  const { status } = await connection.nextMessage(messages.BlockOpResponseProto);
  connection.destroy();
  return status;
}

test('every operation is refused unless its token is authentic, valid, and for this block and mode', async () => {
  const node = await start({});
  await writeTestBlock(client, [node], 1, DATA);
  node.service.access.addKeys(TEST_BLOCK_KEYS);
  const keysWith = (key: object) =>
    new BlockKeys(
      { ...TEST_BLOCK_KEYS, currentKey: { ...TEST_BLOCK_KEYS.currentKey, ...key } },
      { encoding: 'legacy' },
      systemClock,
    );
  const good = keys.issue('alice', block, ALL_MODES);
  const other = keys.issue('alice', { ...block, blockId: 2 }, ALL_MODES);
  const refused: [string, TokenProto | undefined][] = [
    ['missing', undefined],
    ['missing', EMPTY_TOKEN],
    ['invalid', { ...good, password: other.password }],
    ['invalid', { ...good, password: new Uint8Array(0) }],
    ['invalid', { ...good, identifier: good.identifier.subarray(0, 12) }],
    ['invalid', keysWith({ keyBytes: Buffer.from('another cluster') }).issue('alice', block, ALL_MODES)],
    ['unknown_key', keysWith({ keyId: 8 }).issue('alice', block, ALL_MODES)],
    [
      'expired',
      new BlockKeys(TEST_BLOCK_KEYS, { encoding: 'legacy' }, { nowMs: () => 1e12 }).issue('alice', block, ALL_MODES),
    ],
    ['not_allowed', other],
    ['not_allowed', keys.issue('alice', { ...block, poolId: 'BP-2' }, ALL_MODES)],
  ];
  for (const [cause, token] of refused) {
    for (const [, send] of operations(node, token)) {
      assert.equal(await statusOf(await connect(node), send), Status.ERROR_ACCESS_TOKEN);
      assert.deepEqual(node.refusals.splice(0), [cause]);
    }
  }
  for (const format of ['legacy', 'protobuf'] as const) {
    for (const mode of ALL_MODES) {
      const token = new BlockKeys(TEST_BLOCK_KEYS, { encoding: format }, systemClock).issue('alice', block, [mode]);
      // The replica exists, so a write that is allowed would end without a response.
      for (const [needed, send] of operations(node, token).filter(([one]) => one !== Mode.WRITE || one !== mode)) {
        const status = await statusOf(await connect(node), send);
        assert.equal(status === Status.ERROR_ACCESS_TOKEN, needed !== mode);
      }
    }
  }
});

for (const format of ['legacy', 'protobuf'] as const) {
  const granting = (operation: BlockOperation, maxBytes: number, generationStamp = 1001) =>
    new BlockKeys(TEST_BLOCK_KEYS, { encoding: format }, systemClock).issue('alice', block, {
      operations: [operation],
      generationStamp,
      maxBytes,
    });

  test(`a writer gets only the stamp, the length and the stage in its ${format} token`, async () => {
    const node = await start({ keys: TEST_BLOCK_KEYS });
    const token = granting('create', 1024);
    const open = (stamp: number, lengthBytes: number, options: TestWriteOptions = {}) =>
      TestBlockWriter.open(client, [node.info], testBlock(1, stamp, lengthBytes), { token, ...options });
    for (const attempt of [
      () => open(2 ** 40, 1024),
      () => open(1001, 1024, { newStamp: 2 ** 40 }),
      () => open(1001, 1025),
      () => open(1001, 1024, { stage: Stage.PIPELINE_SETUP_APPEND, newStamp: 1001 }),
      () => open(1001, 1024, { stage: Stage.PIPELINE_CLOSE_RECOVERY, newStamp: 1001 }),
      () => open(1001, 1024, { stage: Stage.TRANSFER_FINALIZED }),
      () => open(1001, 1024, { clientName: '' }),
    ]) {
      const { reply, connection } = await attempt();
      const { status } = reply ?? (await connection.nextMessage(messages.BlockOpResponseProto));
      assert.equal(status, Status.ERROR_ACCESS_TOKEN, String(attempt));
    }
    const writer = await open(1001, 0);
    assert.equal(node.store.volumes[0]?.claimedBytes, 1024);
    await writer.send(DATA.subarray(0, 1024));
    await assert.rejects(writer.send(DATA.subarray(0, 1025), 512, 1024));
    assert.equal(readFileSync(`${node.store.volumes[0]?.directories.rbw}/blk_1`).length, 1024);
  });

  test(`a user's ${format} block token allows neither reading beyond its length nor operations reserved for daemons`, async () => {
    const node = await start({});
    await writeTestBlock(client, [node], 1, DATA);
    node.service.access.addKeys(TEST_BLOCK_KEYS);
    const allowedWith = async (token: TokenProto) => {
      const allowed: number[] = [];
      for (const [index, [, send]] of operations(node, token).entries()) {
        if ((await statusOf(await connect(node), send)) !== Status.ERROR_ACCESS_TOKEN) allowed.push(index);
      }
      return allowed;
    };
    const [read, checksum, transfer] = [0, 1, 4];
    assert.deepEqual(await allowedWith(granting('read', DATA.length)), [read, checksum]);
    assert.deepEqual(await allowedWith(granting('read', 1)), [read]);
    assert.deepEqual(await allowedWith(granting('read', 0)), []);
    assert.deepEqual(await allowedWith(granting('read', DATA.length, 1000)), []);
    assert.deepEqual(await allowedWith(granting('transfer', DATA.length)), [transfer]);
  });
}

test('the revocation of a user or of their proxy user ends the block tokens that were issued before it', () => {
  const revocations = { covers: (user: string, issuedMs: number) => user === 'eve' && issuedMs <= 1000 };
  const access = createTestAccessControl(
    { keys: TEST_BLOCK_KEYS, revocations },
    new VirtualClock(2000),
    () => undefined,
  );
  const causeFor = (user: string, realUser: string | undefined, issuedMs: number) => {
    const grant = { operations: ['read'] as const, generationStamp: 1001, maxBytes: 1, realUser };
    const token = new BlockKeys(TEST_BLOCK_KEYS, { encoding: 'legacy' }, { nowMs: () => issuedMs }).issue(
      user,
      block,
      grant,
    );
    return access.check(token, requiredAccessForRead({ block }, 1), 'test')?.cause;
  };
  assert.deepEqual([causeFor('eve', undefined, 1000), causeFor('ann', 'eve', 1000)], ['revoked', 'revoked']);
  assert.deepEqual([causeFor('eve', undefined, 1001), causeFor('ann', undefined, 1000)], [undefined, undefined]);
});

test('a writer with a huge block size reserves only a part of it', async () => {
  const node = await start({});
  const volume = node.store.volumes[0]!;
  await TestBlockWriter.open(client, [node.info], testBlock(1, 1001, Math.floor(volume.availableBytes / 2)));
  assert.ok(volume.claimedBytes > 0 && volume.claimedBytes <= 512 * 1024 * 1024);
});

/** Begins a replica with a token of `user`. */
function openAs(node: TransferTestDatanode, user: string, blockId: number, maxBytes: number) {
  const own = testBlock(blockId, 1001, maxBytes);
  const token = keys.issue(user, own, { operations: ['create'], generationStamp: 1001, maxBytes });
  return TestBlockWriter.open(client, [node.info], own, { token });
}

test('idle writers of one user can reserve at most half of the space of a volume', async () => {
  const node = await start({ keys: TEST_BLOCK_KEYS });
  const volume = node.store.volumes[0]!;
  volume.claimedBytes = volume.availableBytes - 2 ** 30;
  for (let blockId = 1; blockId <= 10; blockId++) await openAs(node, 'eve', blockId, 2 ** 27);
  assert.equal((await openAs(node, 'ann', 11, 2 ** 28)).reply?.status, Status.SUCCESS);
});

test('a user who holds all connection slots loses one to another user, and cannot open more', async () => {
  const node = await start({ keys: TEST_BLOCK_KEYS });
  const { maxConnections } = node.service.settings;
  for (let blockId = 1; blockId <= maxConnections; blockId++) await openAs(node, 'eve', blockId, 1024);
  assert.equal((await openAs(node, 'ann', 1000, 1024)).reply?.status, Status.SUCCESS);
  await assert.rejects(openAs(node, 'eve', 1001, 1024));
});

test('a first pipeline that is set up again does not remove acknowledged bytes', async () => {
  const node = await start({});
  await writeTestBlock(client, [node], 1, DATA);
  const own = testBlock(1, 1001, DATA.length);
  await TestBlockWriter.open(client, [node.info], own, {
    stage: Stage.PIPELINE_SETUP_APPEND,
    newStamp: 1002,
    minBytes: DATA.length,
  });
  const { reply } = await TestBlockWriter.open(client, [node.info], own, { newStamp: 1002 });
  assert.equal(reply?.status, Status.ERROR);
  assert.match(reply?.message ?? '', /blk_1_/);
  assert.equal(node.store.view(own.blockId)?.lengthBytes, DATA.length);
});

test('a pipeline error names a datanode by its address in the pipeline, although it was reached at another address', async () => {
  const [open, strict] = [await start({}), await start({ keys: TEST_BLOCK_KEYS })];
  const moved = { ...strict.info, id: { ...strict.info.id, ipAddr: 'localhost' } };
  const refusalOf = async (pipeline: (typeof moved)[], id: number) => {
    const { reply } = await TestBlockWriter.open(client, pipeline, testBlock(id, 1001, 0));
    return [reply?.status, reply?.firstBadLink];
  };
  assert.deepEqual(await refusalOf([open.info, moved], 1), [Status.ERROR_ACCESS_TOKEN, `localhost:${strict.port}`]);
  assert.deepEqual(await refusalOf([moved, open.info], 2), [Status.ERROR_ACCESS_TOKEN, '']);
});

test('a datanode connects to no address outside its cluster, whatever a request names', async () => {
  const [node, foreign] = [await start({}), await start({})];
  for (const each of [node, foreign]) await writeTestBlock(client, [each], 1, DATA);
  node.foreignPorts.add(foreign.port);
  const accepted = mock.method(foreign.context.connections, 'add');

  const { reply } = await TestBlockWriter.open(client, [node.info, foreign.info], testBlock(2, 1001, 0));
  assert.deepEqual([reply?.status, reply?.firstBadLink], [Status.ERROR, `127.0.0.1:${foreign.port}`]);
  const header = { baseHeader: { block }, clientName: 'client' };
  const transfer = { header, targets: [foreign.info], targetStorageTypes: [], targetStorageIds: [] };
  await assert.rejects(
    statusOf(await connect(node), (to) => to.sendOp(Op.TRANSFER_BLOCK, messages.OpTransferBlockProto, transfer)),
  );
  const replace = { header: { block: { ...block, blockId: 3 } }, delHint: '', source: foreign.info };
  const checksum = {
    header: { block: { ...block, blockId: -17 } },
    datanodes: { datanodes: [foreign.info] },
    blockTokens: [EMPTY_TOKEN],
    blockIndices: [0],
    ecPolicy: { id: 1 },
    requestedNumBytes: 1,
  };
  for (const send of [
    (to: DataConnection) => to.sendOp(Op.REPLACE_BLOCK, messages.OpReplaceBlockProto, replace),
    (to: DataConnection) => to.sendOp(Op.BLOCK_GROUP_CHECKSUM, messages.OpBlockGroupChecksumProto, checksum),
  ]) {
    const connection = await connect(node);
    send(connection);
    assert.match((await connection.nextMessage(messages.BlockOpResponseProto)).message ?? '', /no namenode knows/);
  }
  assert.equal(accepted.mock.callCount(), 0);
});

test('a datanode that has had keys, or requires them, does not follow a namenode without block tokens', () => {
  const without = { ...TEST_BLOCK_KEYS, isBlockTokenEnabled: false };
  const access = createTestAccessControl({ keys: TEST_BLOCK_KEYS }, systemClock, () => undefined);
  assert.throws(() => access.addKeys(without), /dfs.block.access.token.enable/);
  assert.equal(access.check(undefined, { block, mode: Mode.READ, use: undefined }, 'test')?.cause, 'missing');
  assert.throws(
    () => createTestAccessControl({ requiresTokens: true }, systemClock, () => undefined),
    /requires block tokens/,
  );
});

for (const security of [...QOPS.map((qop) => ({ qops: [qop] })), { encrypts: true, aesKeyBytes: 32 }]) {
  test(`${JSON.stringify(security)}: a copy passes through a pipeline, and a plain client is refused`, async () => {
    const secured = { ...security, keys: TEST_BLOCK_KEYS };
    const [source, first, second] = [await start({}), await start(secured), await start(secured)];
    await writeTestBlock(client, [source], 1, DATA);
    const access = createTestAccessControl(secured, systemClock, () => undefined);
    const command = { targetStorageTypes: [], targetStorageIds: [], stage: CREATE, clientName: '' };
    const targets = [first.info, second.info];
    await copyReplicaToDatanodes(
      { ...source.service, access },
      { block: testBlock(1, 1001, DATA.length), targets, ...command },
    );
    await Promise.all([first, second].map((node) => node.awaitEvent(`received 1_1001 ${DATA.length}`)));
    assert.ok(readFileSync(replicaDataPathOnNode(second, 1)).equals(DATA));
    const [, read] = operations(second, keys.issue('alice', block, ALL_MODES))[0]!;
    assert.equal(await statusOf(await connect(second), read), Status.ERROR);
    assert.deepEqual(second.refusals, ['plain']);
  });
}

test('an invalid SASL login is refused with its cause, and a login alone gives access to no block', async () => {
  const general = await start({ keys: TEST_BLOCK_KEYS, qops: ['auth-conf'], allowsOldCiphers: false });
  const token = keys.issue('alice', block, [Mode.READ]);
  const login = { ...digestCredentials(token), qops: QOPS };
  const expired = new BlockKeys(TEST_BLOCK_KEYS, { encoding: 'legacy' }, { nowMs: () => 1e12 }).issue('alice', block, [
    Mode.READ,
  ]);
  await assert.rejects(logIn(general, { ...login, password: 'guessed' }), /Mismatched response/);
  await assert.rejects(logIn(general, { ...login, ...digestCredentials(expired) }), { needs: 'token' });
  await assert.rejects(logIn(general, { ...login, qops: ['auth'] }), /No common protection layer/);
  const withoutAes = (message: Message): Message => ({ ...message, cipherOption: [] });
  await assert.rejects(logIn(general, login, withoutAes), /encrypts only with AES/);

  const encrypted = await start({ keys: TEST_BLOCK_KEYS, encrypts: true });
  const key = keys.newEncryptionKey(TEST_BLOCK_POOL_ID);
  await assert.rejects(logIn(encrypted, login), /no data encryption key/);
  await assert.rejects(logIn(encrypted, encryptionKeyLogin({ ...key, keyId: 8 })), { needs: 'key' });
  const [, read] = operations(encrypted, undefined)[0]!;
  assert.equal(await statusOf(await logIn(encrypted, encryptionKeyLogin(key)), read), Status.ERROR_ACCESS_TOKEN);
  assert.equal(
    await statusOf(await logIn(encrypted, encryptionKeyLogin(key), withoutAes), read),
    Status.ERROR_ACCESS_TOKEN,
  );
});

for (const format of ['legacy', 'protobuf'] as const) {
  test(`a client gets the protection that its ${format} token names, and no weaker one`, async () => {
    const tokenWith = (qop?: Qop) =>
      new BlockKeys(TEST_BLOCK_KEYS, { encoding: format }, systemClock).issue('alice', block, ALL_MODES, qop);
    const loginWith = (token: TokenProto, qop: Qop): DataTransferLogin => ({
      ...digestCredentials(token),
      qops: [qop],
      handshakeSecret: { secret: Buffer.from(qop), bpid: TEST_BLOCK_POOL_ID },
    });
    const strict = await start({ keys: TEST_BLOCK_KEYS, qops: ['auth-conf'] });
    for (const qop of QOPS) {
      const token = tokenWith(qop);
      assert.deepEqual(blockTokenLogin(token, ['auth']), loginWith(token, qop));
      await logIn(strict, loginWith(token, qop));
    }
    await assert.rejects(logIn(strict, loginWith(tokenWith(), 'auth')), /token specifies none/);
    await assert.rejects(logIn(strict, loginWith(tokenWith('auth-conf'), 'auth')), /token specifies auth-conf/);
    const forged = { ...tokenWith('auth'), password: tokenWith('auth-conf').password };
    await assert.rejects(logIn(strict, loginWith(forged, 'auth')), /Mismatched response/);

    // A client that requires more than its token does not ask for less.
    const weak = tokenWith('auth');
    const own = blockTokenLogin(weak, ['auth-conf']);
    assert.deepEqual(own, { ...digestCredentials(weak), qops: ['auth-conf'] });
    await logIn(strict, own);

    const lenient = await start({ keys: TEST_BLOCK_KEYS, qops: QOPS });
    const stripped = { ...loginWith(tokenWith('auth-conf'), 'auth'), handshakeSecret: undefined };
    await assert.rejects(logIn(lenient, stripped), /requires the protection auth-conf/);

    const encrypted = await start({ keys: TEST_BLOCK_KEYS, encrypts: true });
    const login = {
      ...loginWith(tokenWith('auth'), 'auth'),
      ...encryptionKeyLogin(keys.newEncryptionKey(TEST_BLOCK_POOL_ID)),
    };
    await logIn(encrypted, login);
    await assert.rejects(logIn(encrypted, { ...login, qops: ['auth'] }), /No common protection layer/);
  });
}

test('silent unauthenticated clients do not keep a client out', async () => {
  const node = await start({ keys: TEST_BLOCK_KEYS, encrypts: true });
  for (let count = 0; count < 2 * node.service.settings.maxConnections; count++) await connect(node);
  await logIn(node, encryptionKeyLogin(keys.newEncryptionKey(TEST_BLOCK_POOL_ID)));
});

test('damaged handshakes and random bytes after one only end their connection', async () => {
  const random = seededRandom(33);
  const damage = (bytes: Uint8Array): Uint8Array => {
    const copy = Buffer.from(bytes);
    for (let left = 1 + random.below(3); left > 0; left--) copy[random.below(copy.length)] = random.below(256);
    return random.below(4) === 0 ? copy.subarray(0, random.below(copy.length)) : copy;
  };
  const token = keys.issue('alice', block, [Mode.READ]);
  const node = await start({ keys: TEST_BLOCK_KEYS, qops: QOPS });
  for (let round = 0; round < 300; round++) {
    const identifier = round % 3 === 0 ? damage(token.identifier) : token.identifier;
    const login = { ...digestCredentials({ ...token, identifier }), qops: [QOPS[random.below(3)]!] };
    const connection = await connect(node);
    const writer = new ByteWriter();
    writer.int32(SASL_TRANSFER_MAGIC);
    const send = (message: Message): void => {
      writeDelimitedMessage(writer, Message, round % 2 === 0 ? message : { ...message, cipherOption: [] });
      const damages = round % 3 === 1 && random.below(2) === 0;
      connection.send(damages ? damage(writer.take()) : writer.take());
      if (damages) connection.end();
    };
    await Promise.allSettled([runDataTransferSaslClient({ send, next: () => connection.nextMessage(Message) }, login)]);
    const length = random.below(64);
    connection.send(Buffer.from([0, 0, 0, length, ...random.bytes(length + random.below(8))]));
    connection.end();
    connection.pull(() => connection.inbound.discard());
    await connection.gone();
  }
  const [, read] = operations(node, undefined)[0]!;
  const connection = await logIn(node, { ...digestCredentials(token), qops: QOPS });
  assert.equal(await statusOf(connection, read), Status.ERROR_ACCESS_TOKEN);
});
