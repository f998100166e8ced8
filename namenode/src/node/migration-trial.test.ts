import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { StoreCorruption, type StoreWriter } from '@rfs/base/store';
import { STORAGE_SETTINGS_XATTR } from '@rfs/protocol/attributes';
import {
  type DatanodeRegistrationProto,
  type HeartbeatRequestProto,
  NNHAStatusHeartbeatProto_State,
  type TokenProto,
} from '@rfs/protocol/messages';
import { type DelegationTokenIdentifier, encodeDelegationTokenIdentifier, tokenPassword } from '@rfs/protocol/tokens';
import type { DatanodeRegistration } from '../blocks/index.js';
import { TestDatanode } from '../datanodes/datanode.fixture.js';
import { MigrationTrialStatus } from '../datanodes/migration-trial-status.js';
import { encodeBackupPage } from '../federation/backup/rows.js';
import {
  cancelApacheToken,
  exportApacheSecretManagerState,
  putApacheToken,
  putTokenMasterKey,
  startMigrationTrial,
} from '../namespace/index.js';
import type { MemoryStore } from '../store/index.js';
import { TestFederation } from './federation/federation.fixture.js';
import { TEST_SERVICE_CONFIG, TestNamenodeGroup } from './group.fixture.js';

const ROOT = { user: 'root' };
const KEY = Buffer.from('the master key of Apache');
const shortName = (principal: string): string => principal.replace(/[/@].*/, '');

function signed(token: DelegationTokenIdentifier): TokenProto {
  const identifier = encodeDelegationTokenIdentifier({ ...token, ownerIsPrincipal: true });
  return { identifier, password: tokenPassword(KEY, identifier), kind: '', service: '' };
}

/** A group on trial, with the rows that an import leaves. */
function adopted() {
  const config = { ...TEST_SERVICE_CONFIG, tokens: { ...TEST_SERVICE_CONFIG.tokens, enabled: true } };
  const group = new TestNamenodeGroup(0, undefined, true, undefined, config);
  const nowMs = group.clock.nowMs();
  const names = { owner: 'ann@EXAMPLE.COM', renewer: 'yarn', realUser: 'oozie/host@EXAMPLE.COM' };
  const token = { ...names, issueDateMs: nowMs, maxDateMs: nowMs + 9000, sequenceNumber: 41, masterKeyId: 3 };
  const importRows = (writer: StoreWriter): void => {
    startMigrationTrial(writer, nowMs, 0, -67);
    putTokenMasterKey(writer, { id: 3, expiryMs: nowMs + 1, key: KEY });
    for (const sequenceNumber of [41, 40])
      putApacheToken(writer, { ...token, sequenceNumber }, nowMs + 2000, shortName);
    cancelApacheToken(writer, { ...token, sequenceNumber: 40 });
    assert.equal(putApacheToken(writer, { ...token, sequenceNumber: 9, masterKeyId: 2 }, nowMs, shortName), false);
  };
  for (const { machine } of group.nodes) (machine.tree.store as MemoryStore).write(importRows);
  const node = group.node(2);
  /** Whom the token proves, or why nobody. */
  const holder = ({ identifier, password }: TokenProto): string => {
    let text = '';
    node.services.tokens.verify(identifier, (found) => {
      if (isFailure(found)) text = found.code;
      else
        text =
          Buffer.compare(found.password, password) === 0 ? `${found.owner.user} by ${found.owner.realUser}` : 'wrong';
    });
    return text;
  };
  const issue = (context = {}) =>
    node.call('getDelegationToken', { renewer: 'yarn' }, context).response?.token as TokenProto;
  return { group, node, store: node.machine.tree.store, token, holder, issue };
}

test('tokens issued by Apache HDFS authenticate, renew and cancel, and their imported key signs nothing else', () => {
  const { group, node, token, holder } = adopted();
  assert.equal(holder(signed(token)), 'ann by oozie');
  assert.equal(holder(signed({ ...token, sequenceNumber: 40 })), 'InvalidToken');
  assert.equal(holder(signed({ ...token, owner: 'root' })), 'wrong');
  assert.equal(holder(signed({ ...token, owner: 'root', sequenceNumber: 0 })), 'wrong');
  assert.equal(node.call('renewDelegationToken', { token: signed(token) }, { user: 'yarn' }).refusal, undefined);
  group.clock.advance(3000);
  assert.equal(holder(signed(token)), 'ann by oozie');
  assert.equal(node.call('cancelDelegationToken', { token: signed(token) }, { user: 'ann' }).refusal, undefined);
  assert.equal(holder(signed(token)), 'InvalidToken');
});

test('tokens from the trial migration are valid under Apache, unless they have groups; later ones use derived keys', () => {
  const { group, node, store, holder, issue } = adopted();
  const [plain, withGroups] = [issue({ realUser: 'hive' }), issue({ groups: ['analysts'] })];
  assert.deepEqual([holder(plain), holder(withGroups)], ['alice by hive', 'alice by undefined']);
  const { keys, tokens, lastSequenceNumber } = exportApacheSecretManagerState(store);
  assert.deepEqual([tokens.map(({ sequenceNumber }) => sequenceNumber), lastSequenceNumber], [[41, 42], 43]);
  assert.deepEqual(signed(tokens[1] as DelegationTokenIdentifier).password, Buffer.from(plain.password));
  assert.equal(keys[0]?.expiryMs, tokens[1]?.maxDateMs);
  assert.ok(!Buffer.from(encodeBackupPage(store, undefined, 1 << 20).rows).includes(KEY), 'a backup has no key');
  node.call('rfsFinalizeTrial', {}, ROOT);
  const later = issue();
  assert.notDeepEqual(tokenPassword(KEY, later.identifier), later.password);
  assert.equal(holder(plain), 'alice by hive');
  group.clock.advance(20_000);
  issue();
  assert.deepEqual(exportApacheSecretManagerState(store).keys, []);
});

test('compression and deduplication are refused until a superuser finalizes the trial', () => {
  const { node } = adopted();
  const set = (settings: object) => {
    const xAttr = { ...STORAGE_SETTINGS_XATTR, value: Buffer.from(JSON.stringify(settings)) };
    return node.call('setXAttr', { src: '/', xAttr, flag: 3 }, ROOT).refusal?.message;
  };
  assert.match(set({ compression: 'lz4' }) ?? '', /trial period.*rfs adopt --finalize/);
  assert.match(set({ dedup: true }) ?? '', /trial period/);
  assert.equal(set({ compression: 'none' }), undefined);
  assert.equal(node.call('rfsFinalizeTrial', {}).refusal?.code, 'AccessControlException');
  assert.notEqual(node.call('rfsFinalizeTrial', {}, ROOT).response?.trial?.finalizedMs, undefined);
  assert.equal(set({ compression: 'lz4' }), undefined);
  assert.match(
    new TestNamenodeGroup().node(1).call('rfsFinalizeTrial', {}, ROOT).refusal?.message ?? '',
    /was not migrated/,
  );
});

test('the space of deleted replicas is counted once, and outlasts a failover', () => {
  const { group } = adopted();
  const leader = group.node(1);
  const { uuid, storage } = new TestDatanode(leader.blocks, group.clock);
  const file = { src: '/f', clientName: 'c' };
  const layout = { masked: { perm: 0o644 }, createParent: true, replication: 1, blockSize: 1 << 20 };
  leader.call('create', { ...file, ...layout, createFlag: 1, cryptoProtocolVersion: [] });
  const added = leader.call('addBlock', { ...file, excludeNodes: [], favoredNodes: [], flags: [] }).response?.block.b;
  assert.ok(added);
  const block = { id: added.blockId as BlockId, stamp: added.generationStamp as GenerationStamp, lengthBytes: 700 };
  const received = { block, status: 'RECEIVED', deleteHint: '', fingerprint: undefined, verified: false } as const;
  leader.blocks.datanodeHandler.incrementalReport(uuid, storage, [received], group.clock.monotonicMs());
  leader.call('complete', { ...file, last: { ...added, numBytes: 700 } });
  leader.call('delete', { src: '/f', recursive: false });
  group.clock.advance(3000);
  group.elect(group.node(3));
  group.clock.advance(3000);
  assert.equal(group.node(3).call('rfsGetTrial', {}).response?.trial?.heldBytes, 700);
});

test('a datanode of Apache that has missed the end of the trial is first told to turn its trash on', () => {
  const status = new MigrationTrialStatus();
  const trial = { startedMs: 1, heldBytes: 0, finalizedMs: 2, lastTxid: 0, layoutVersion: -67 };
  const responseFor = (datanode: Partial<DatanodeRegistration>) =>
    [1, 2].map(() => status.next(trial, 'BP-1', datanode as DatanodeRegistration).rollingUpgradeStatusV2?.finalized);
  assert.deepEqual(responseFor({}), [false, true]);
  assert.deepEqual(responseFor({ pulls: true }), [true, true]);
});

test("an additional nameservice is refused during the trial, and while Apache's key signs a valid token", () => {
  const federation = new TestFederation(1);
  const write = (rows: (writer: StoreWriter) => unknown): void => {
    for (const { machine } of federation.root.nodes) (machine.tree.store as MemoryStore).write(rows);
  };
  const nowMs = federation.clock.nowMs();
  const dates = { issueDateMs: nowMs, maxDateMs: nowMs + 1e6 };
  const token = { owner: 'ann', renewer: '', realUser: '', ...dates, sequenceNumber: 1, masterKeyId: 3 };
  write((writer) => {
    startMigrationTrial(writer, nowMs, 0, -67);
    putTokenMasterKey(writer, { id: 3, expiryMs: nowMs, key: KEY });
    putApacheToken(writer, token, token.maxDateMs, shortName);
  });
  assert.throws(() => federation.add(), /trial period/);
  federation.root.node(1).call('rfsFinalizeTrial', {}, ROOT);
  assert.throws(() => federation.add(), /still valid \(1\)/);
  write((writer) => cancelApacheToken(writer, token));
  federation.add();
});

test("a leader whose lease has lapsed stays the active one, since Apache's datanodes would not take it back", () => {
  const leader = new TestNamenodeGroup().node(1);
  leader.hasLease = false;
  const ports = { xferPort: 9866, infoPort: 9864, ipcPort: 9867 };
  const datanodeID = { ipAddr: '10.0.0.1', hostName: 'dn', datanodeUuid: 'dn', ...ports };
  const lists = { reports: [], slowPeers: [], slowDisks: [], rfsDigests: [] };
  const registration = { datanodeID, storageInfo: {} } as DatanodeRegistrationProto;
  const response = leader.services.datanodes.heartbeat({ registration, ...lists }, '10.0.0.1');
  assert.equal(isFailure(response) ? response : response.haStatus.state, NNHAStatusHeartbeatProto_State.ACTIVE);
});

test('a heartbeat succeeds while the row of the trial is damaged, and does not finalize the trial', (t) => {
  const { group } = adopted();
  const { blocks, machine, services } = group.node(1);
  const { uuid } = new TestDatanode(blocks, group.clock);
  const registration = { datanodeID: { datanodeUuid: uuid, xferPort: 9866 } };
  const request = {
    registration,
    reports: [],
    rfsDigests: [],
    slowPeers: [],
    slowDisks: [],
  } as unknown as HeartbeatRequestProto;
  t.mock.method(machine.tree.store, 'get', () => {
    throw new StoreCorruption('a row has a wrong checksum');
  });
  const response = services.datanodes.heartbeat(request, '10.0.0.1');
  assert.ok(!isFailure(response) && response.rollingUpgradeStatusV2 === undefined);
});
