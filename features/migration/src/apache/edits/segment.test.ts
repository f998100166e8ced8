import assert from 'node:assert/strict';
import { test } from 'node:test';
import { idToText } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import { StorageTypeProto } from '@rfs/protocol/messages';
import { encodeDelegationTokenIdentifier } from '@rfs/protocol/tokens';
import { collectEditOps, encodeEditOpFrame, encodeEditSegment, hadoopSampleFile } from './segment.fixture.js';
import { DamagedEditsError, readEditSegment } from './segment.js';

const STORED = hadoopSampleFile('editsStored');
const OPS = 121;

function read(bytes: Uint8Array, lastTxid?: number, pieceBytes = 4096) {
  async function* open() {
    for (let at = 0; at < bytes.length; at += pieceBytes) yield bytes.subarray(at, at + pieceBytes);
  }
  return collectEditOps(readEditSegment({ name: 'edits_1', firstTxid: 1, lastTxid, open }));
}

/** Where each op of editsStored begins, and where the last one ends. */
const offsets = [8];
while (offsets.length <= OPS)
  offsets.push((offsets.at(-1) as number) + 5 + STORED.readInt32BE((offsets.at(-1) as number) + 1));

/** The fields of ops by their tags in the output of `hdfs oev`. */
const FIELDS = Object.entries({
  inodeId: 'INODEID',
  path: 'PATH SRC TRG SNAPSHOTROOT',
  destination: 'DST',
  sources: 'SOURCE1 SOURCE2',
  replication: 'REPLICATION',
  'modificationTimeMs timeMs': 'MTIME TIMESTAMP STARTTIME FINALIZETIME',
  accessTimeMs: 'ATIME',
  blockSizeBytes: 'BLOCKSIZE',
  clientName: 'CLIENT_NAME CLIENTNAME',
  clientMachine: 'CLIENT_MACHINE CLIENTMACHINE',
  'id blockId': 'BLOCK_ID ID KEY_ID',
  lengthBytes: 'NUM_BYTES NEWLENGTH',
  stamp: 'GENSTAMP GENSTAMPV2',
  'owner ownerName': 'USERNAME OWNERNAME',
  'group groupName': 'GROUPNAME',
  mode: 'MODE',
  callId: 'RPC_CALLID',
  overwrite: 'OVERWRITE',
  newBlock: 'NEWBLOCK',
  ecPolicyId: 'ERASURE_CODING_POLICY_ID',
  storagePolicyId: 'POLICYID',
  nameQuota: 'NSQUOTA',
  spaceQuota: 'DSQUOTA',
  'name pool poolName': 'NAME SNAPSHOTNAME SNAPSHOTOLDNAME POOL POOLNAME POLICYNAME',
  newName: 'SNAPSHOTNEWNAME',
  holder: 'LEASEHOLDER',
  newHolder: 'NEWHOLDER',
  expiryMs: 'EXPIRY_DATE',
  dataUnits: 'DATAUNITS',
  parityUnits: 'PARITYUNITS',
  cellBytes: 'CELLSIZE',
});

function leavesOf(value: unknown, key = ''): string[] {
  if (typeof value === 'number' && /^(id|blockId)$/.test(key)) return [`${key}=${idToText(value)}`];
  if (typeof value !== 'object' || value === null) return [`${key}=${value}`];
  return Object.entries(value).flatMap(([name, inner]) => leavesOf(inner, Array.isArray(value) ? key : name));
}

test("each op of Apache's editsStored has the values that hdfs oev prints, in whatever pieces the bytes come", async () => {
  const { ops, error } = await read(STORED, OPS);
  assert.equal(error, undefined);
  const records = hadoopSampleFile('editsStored.xml').toString().split('<RECORD>').slice(1);
  assert.equal(ops.length, records.length);
  for (const [at, op] of ops.entries()) {
    const leaves = leavesOf(op);
    assert.ok(records[at]?.includes(`<OPCODE>OP_${op.kind}</OPCODE>`));
    for (const [, tag = '', value] of records[at]?.matchAll(/<(\w+)>([^<\n]+)</g) ?? []) {
      const keys = FIELDS.find(([, tags]) => tags.split(' ').includes(tag))?.[0].split(' ');
      // `oev` prints the fields of ADD for CLOSE too.
      if (keys === undefined || (op.kind === 'CLOSE' && tag === 'OVERWRITE')) continue;
      const isFound = keys.some((key) => leaves.includes(`${key}=${value}`));
      assert.ok(isFound, `${tag} ${value} in ${leaves}`);
    }
  }
  assert.equal(ops.find((op) => op.kind === 'SET_QUOTA_BY_STORAGETYPE')?.storageType, StorageTypeProto.SSD);
  assert.deepEqual((await read(STORED, OPS, 7)).ops, ops);
});

test('older layouts have no erasure coding policy and no time of a snapshot', async () => {
  const { ops } = await read(STORED, OPS);
  const body = (txid: number) => STORED.subarray((offsets[txid - 1] as number) + 13, (offsets[txid] as number) - 4);
  const CALL_BYTES = 22;
  const without = (txid: number, bytes: number) =>
    Uint8Array.of(...body(txid).subarray(0, -CALL_BYTES - bytes), ...body(txid).subarray(-CALL_BYTES));
  const add = ops.find((op) => op.kind === 'ADD');
  const snapshot = ops.find((op) => op.kind === 'CREATE_SNAPSHOT');
  assert.ok(add && snapshot);
  const old = encodeEditSegment(
    [encodeEditOpFrame(0, 1, without(add.txid, 1)), encodeEditOpFrame(26, 2, without(snapshot.txid, 8))],
    -63,
  );
  assert.deepEqual((await read(old, 2)).ops, [
    { ...add, txid: 1 },
    { ...snapshot, txid: 2, timeMs: undefined },
  ]);
  assert.match(String((await read(encodeEditSegment([], -68))).error), /its layout is -68/);
});

test('tokens, and names with characters beyond 16 bits, are read as Hadoop writes them', async () => {
  const names = { owner: 'ann', renewer: 'yarn', realUser: '' };
  const token = { ...names, issueDateMs: 1e12, maxDateMs: 2e12, sequenceNumber: 300, masterKeyId: 7 };
  const issued = Uint8Array.of(...encodeDelegationTokenIdentifier(token), 0, 0, 0, 0, 0, 0, 1, 0);
  const path = Buffer.from('00092fc3a4eda0bdedb880', 'hex');
  assert.deepEqual(
    (await read(encodeEditSegment([encodeEditOpFrame(18, 1, issued), encodeEditOpFrame(29, 2, path)]), 2)).ops,
    [
      { kind: 'GET_DELEGATION_TOKEN', txid: 1, token, expiryMs: 256 },
      { kind: 'ALLOW_SNAPSHOT', txid: 2, path: '/ä😀' },
    ],
  );
});

test('a segment in progress may end anywhere, also in padding; a finalized one may not', async () => {
  for (let length = 0; length < 700; length++) {
    const whole = offsets.filter((offset) => offset <= length).slice(1).length;
    for (const padding of [Buffer.alloc(0), Buffer.alloc(300, 0xff)]) {
      const { ops, error } = await read(Buffer.concat([STORED.subarray(0, length), padding]));
      // The first bytes of a header, before padding, are those of another layout.
      if (length < 8 && error instanceof DamagedEditsError) continue;
      assert.equal(error, undefined);
      assert.equal(ops.length, whole, `at ${length}`);
    }
    assert.ok((await read(STORED.subarray(0, length), OPS)).error instanceof DamagedEditsError);
  }
});

test('a flipped bit before the last op is refused with the offset of its op', async () => {
  const random = seededRandom(1);
  for (let round = 0; round < 300; round++) {
    const at = 8 + random.below((offsets[OPS - 1] as number) - 8);
    const bytes = Buffer.from(STORED);
    bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << random.below(8)), at);
    const { ops, error } = await read(bytes, round % 2 === 0 ? OPS : undefined);
    const index = offsets.findLastIndex((offset) => offset <= at);
    assert.equal(ops.length, index);
    assert.match(String(error), new RegExp(`edits_1 is damaged at offset ${offsets[index]}:`));
  }
  assert.match(
    String((await read(encodeEditSegment([encodeEditOpFrame(24, 1), encodeEditOpFrame(23, 3)]))).error),
    /transaction 3 is where 2 should/,
  );
});

test('a random body with a right checksum is an op or is refused', async () => {
  const random = seededRandom(2);
  let refused = 0;
  for (let round = 0; round < 4000; round++) {
    const index = random.below(OPS);
    const [from, to] = [offsets[index] as number, offsets[index + 1] as number];
    const body = Buffer.from(STORED.subarray(from + 13, to - 4));
    for (let left = 3; left > 0 && body.length > 0; left--) body[random.below(body.length)] = random.below(256);
    const opcode = round % 4 === 0 ? random.below(60) : STORED.readUInt8(from);
    const { ops, error } = await read(encodeEditSegment([encodeEditOpFrame(opcode, 1, body)]), 1);
    assert.ok(ops.length === 1 || error instanceof DamagedEditsError, String(error));
    refused += 1 - ops.length;
  }
  assert.ok(refused > 500 && refused < 3500);
});

test('layout -65 has the time of a snapshot op if Hadoop 3.3.0 has written it, and not if 3.2 has', async () => {
  const names = Buffer.from('\0\x02/d\0\x01s', 'latin1');
  const time = Buffer.from('0000000000000007', 'hex');
  const calls = [Buffer.alloc(6), Buffer.alloc(22).fill(16, 1, 2)];
  const bodies = calls.flatMap((call) => [Buffer.concat([names, call]), Buffer.concat([names, time, call])]);
  const { ops } = await read(
    encodeEditSegment(
      bodies.map((body, at) => encodeEditOpFrame(26, at + 1, body)),
      -65,
    ),
  );
  assert.deepEqual(
    ops.map((op) => op.kind === 'CREATE_SNAPSHOT' && op.timeMs),
    [undefined, 7, undefined, 7],
  );
});
