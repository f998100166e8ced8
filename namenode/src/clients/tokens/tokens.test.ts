import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Failure, isFailure } from '@rfs/base/failure';
import { SafeModeActionProto, type TokenProto } from '@rfs/protocol/messages';
import type { CallContext } from '@rfs/protocol/service';
import {
  type DelegationTokenIdentifier,
  decodeDelegationTokenIdentifier,
  encodeDelegationTokenIdentifier,
  type TokenConsistency,
  type ValidToken,
} from '@rfs/protocol/tokens';
import { TEST_SERVICE_CONFIG, TestNamenodeGroup } from '../../node/group.fixture.js';

const { renewIntervalMs, maxLifetimeMs, maxPerUser } = TEST_SERVICE_CONFIG.tokens;
const NO_TOKEN = { identifier: new Uint8Array(0), password: new Uint8Array(0), kind: '', service: '' };

function closedGroup(permissionsEnabled = true): TestNamenodeGroup {
  const config = { ...TEST_SERVICE_CONFIG, tokens: { ...TEST_SERVICE_CONFIG.tokens, enabled: true } };
  return new TestNamenodeGroup(0, undefined, permissionsEnabled, undefined, config);
}

function issue(group: TestNamenodeGroup, context: Partial<CallContext> = {}, more = {}): TokenProto {
  const { response, refusal } = group.node(2).call('getDelegationToken', { renewer: 'yarn', ...more }, context);
  assert.equal(refusal, undefined);
  return response?.token as TokenProto;
}

function verify(
  group: TestNamenodeGroup,
  at: number,
  { identifier }: Pick<TokenProto, 'identifier'>,
  consistency?: TokenConsistency,
) {
  let found: ValidToken | Failure | undefined;
  group.node(at).services.tokens.verify(
    identifier,
    (result) => {
      found = result;
    },
    consistency,
  );
  return found;
}

/** The user whom the token proves at a namenode, or the refusal's code. */
function holder(group: TestNamenodeGroup, token: TokenProto, at = 3): string | undefined {
  const found = verify(group, at, token);
  if (found === undefined || isFailure(found)) return found?.code;
  return Buffer.from(found.password).equals(token.password) ? found.owner.user : 'wrong password';
}

const fieldsOf = (token: TokenProto): DelegationTokenIdentifier =>
  decodeDelegationTokenIdentifier(token) as DelegationTokenIdentifier;

test('a token works at every namenode and after a failover, and its password is in no log entry', () => {
  const group = closedGroup();
  const token = issue(group, { realUser: 'oozie', groups: ['analysts'] });
  assert.deepEqual(
    [1, 2, 3].map((at) => holder(group, token, at)),
    ['alice', 'alice', 'alice'],
  );
  group.elect(group.node(3));
  group.node(1).catchUp();
  assert.deepEqual((verify(group, 1, token) as ValidToken).owner, {
    user: 'alice',
    realUser: 'oozie',
    groups: ['analysts'],
  });
  assert.ok(group.log.every(({ data }) => !Buffer.from(data).includes(Buffer.from(token.password))));
});

test('a renewer is shortened like a principal, unless it is the owner, whose name may be an address', () => {
  const group = closedGroup();
  const renewerOf = (renewer: string) => fieldsOf(issue(group, { user: 'ann@EXAMPLE.COM' }, { renewer })).renewer;
  assert.deepEqual(['yarn@EXAMPLE.COM', 'ann@EXAMPLE.COM'].map(renewerOf), ['yarn', 'ann@EXAMPLE.COM']);
});

test('a namenode that is behind neither rejects a new token nor accepts a cancelled one', () => {
  const group = closedGroup();
  const old = issue(group);
  group.node(3).lags = true;
  const fresh = issue(group);
  assert.equal(group.node(1).call('cancelDelegationToken', { token: old }).refusal, undefined);
  assert.deepEqual([holder(group, fresh), holder(group, old)], [undefined, undefined]);
  const late: unknown[] = [];
  group.node(3).services.tokens.verify(old.identifier, (result) => late.push((result as Failure).code));
  group.clock.advance(TEST_SERVICE_CONFIG.routing.observerWaitMs * 2);
  assert.deepEqual(late, ['StandbyException']);
  group.node(3).catchUp(true);
  assert.deepEqual([holder(group, fresh), holder(group, old)], ['alice', 'InvalidToken']);
});

test("a namenode's own state validates a token only on request, and only while it knows no leader", () => {
  const group = closedGroup();
  const [token, cancelled] = [issue(group), issue(group)];
  group.node(3).lags = true;
  group.node(1).call('cancelDelegationToken', { token: cancelled });
  assert.equal(verify(group, 3, cancelled, 'available'), undefined);
  group.node(3).catchUp(true);
  group.loseLeader();
  assert.equal((verify(group, 3, token, 'available') as ValidToken).owner.user, 'alice');
  assert.deepEqual([verify(group, 3, token), verify(group, 3, cancelled, 'available')], [undefined, undefined]);
});

test('tokens are numbered from 1, also after a cancellation, and refusals name them as HDFS does', () => {
  const group = closedGroup();
  const first = issue(group);
  group.node(1).call('cancelDelegationToken', { token: first });
  const token = issue(group, {}, { renewer: '' });
  assert.deepEqual([fieldsOf(first).sequenceNumber, fieldsOf(token).sequenceNumber], [1, 2]);
  const { refusal } = group.node(1).call('renewDelegationToken', { token });
  assert.match(String(refusal?.message), /tried to renew a token \(token for alice: .*\) without a renewer$/);
});

test('modifying the identifier of a delegation token changes its password', () => {
  const group = closedGroup();
  const token = issue(group);
  for (const change of [{ owner: 'root' }, { groups: ['supergroup'] }, { sequenceNumber: 0 }, { masterKeyId: 1 }]) {
    const identifier = encodeDelegationTokenIdentifier({ ...fieldsOf(token), ...change });
    assert.equal(holder(group, { ...token, identifier }), 'wrong password');
  }
  for (const change of [{ sequenceNumber: 2 ** 40 }, { owner: 'x'.repeat(9000), sequenceNumber: 0 }]) {
    const identifier = encodeDelegationTokenIdentifier({ ...fieldsOf(token), ...change });
    assert.equal(holder(group, { ...token, identifier }), 'InvalidToken');
  }
  assert.equal(holder(group, NO_TOKEN), 'InvalidToken');
});

test('only the renewer can renew a token, with its password, without token authentication, and up to the maximum date', () => {
  const group = closedGroup();
  const token = issue(group);
  const renew = (context: Partial<CallContext>, given = token) => {
    const { response, refusal } = group.node(3).call('renewDelegationToken', { token: given }, context);
    return refusal?.code ?? (response?.newExpiryTime as number) - fieldsOf(token).issueDateMs;
  };
  const yarn = { user: 'yarn' };
  assert.equal(renew({}), 'AccessControlException');
  assert.equal(renew(yarn, { ...token, password: new Uint8Array(20) }), 'AccessControlException');
  assert.equal(renew({ ...yarn, authMethod: 'TOKEN' }), 'IOException');
  group.clock.advance(renewIntervalMs);
  assert.equal(renew(yarn), 2 * renewIntervalMs);
  group.clock.advance(renewIntervalMs);
  assert.deepEqual([holder(group, token), renew(yarn)], ['alice', maxLifetimeMs]);
  group.clock.advance(renewIntervalMs);
  assert.deepEqual([holder(group, token), renew(yarn)], ['InvalidToken', 'InvalidToken']);
});

test('only the owner and the renewer can cancel a delegation token', () => {
  const group = closedGroup();
  const cancel = (token: TokenProto, user: string) =>
    group.node(2).call('cancelDelegationToken', { token }, { user }).refusal?.code;
  const [first, second] = [issue(group), issue(group)];
  assert.deepEqual(
    [cancel(first, 'bob'), cancel(first, 'alice'), cancel(first, 'alice'), cancel(second, 'yarn')],
    ['AccessControlException', undefined, 'InvalidToken', undefined],
  );
});

test('no token is issued to a token-authenticated caller, in safe mode, or above the limit, which excludes expired ones', () => {
  const group = closedGroup();
  const refusal = (context = {}) => group.node(2).call('getDelegationToken', { renewer: '' }, context).refusal;
  assert.match(refusal({ authMethod: 'TOKEN' })?.message ?? '', /only with kerberos or web authentication/);
  const first = issue(group);
  for (let i = 1; i < maxPerUser; i++) issue(group);
  assert.match(refusal()?.message ?? '', /alice has 5 delegation tokens already/);
  group.clock.advance(renewIntervalMs + 1);
  for (let i = 1; i < maxPerUser; i++) issue(group);
  assert.notEqual(fieldsOf(issue(group)).masterKeyId, fieldsOf(first).masterKeyId, 'the key has rolled');
  group.node(1).call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_ENTER }, { user: 'root' });
  assert.equal(refusal({ user: 'bob' })?.code, 'SafeModeException');
});

test('a stateless token costs no log entry, and lasts as long as a token that is not renewed', () => {
  const group = closedGroup();
  const entries = group.log.length;
  const token = group
    .node(2)
    .services.tokens.issueStateless({ user: 'bob', realUser: undefined }, '', '') as TokenProto;
  assert.equal(group.log.length, entries);
  group.clock.advance(renewIntervalMs - 1);
  assert.equal(holder(group, token), 'bob');
  group.clock.advance(2);
  assert.equal(holder(group, token), 'InvalidToken');
});

test('open connections are closed when their token becomes invalid, but for a stateless token only on revocation', () => {
  const group = closedGroup();
  const node = group.node(2);
  const stateless = node.services.tokens.issueStateless({ user: 'alice', realUser: undefined }, '', '') as TokenProto;
  const [token, expiring] = [issue(group), issue(group)];
  const ended = () => [token, expiring, stateless].map(({ identifier }) => node.services.tokens.hasEnded(identifier));
  node.call('cancelDelegationToken', { token });
  assert.deepEqual(ended(), [true, false, false]);
  group.clock.advance(renewIntervalMs + 1);
  assert.deepEqual(ended(), [true, true, false]);
  node.call('cancelDelegationToken', { token: NO_TOKEN, rfsOwner: 'alice' }, { user: 'root' });
  assert.deepEqual(ended(), [true, true, true]);
  const revoked: unknown[] = [];
  for (const ms of [-1, 1]) node.services.tokens.isRevoked('alice', group.clock.nowMs() + ms, (is) => revoked.push(is));
  assert.deepEqual(revoked, [true, false]);
});

test('only a superuser makes tokens for others and revokes them, even without permissions', () => {
  const group = closedGroup(false);
  const node = group.node(2);
  const revoke = (user: string) => node.call('cancelDelegationToken', { token: NO_TOKEN, rfsOwner: 'bob' }, { user });
  for (const more of [{ rfsOwner: 'bob' }, { rfsLifetimeMs: 1e9 }]) {
    assert.equal(node.call('getDelegationToken', { renewer: '', ...more }).refusal?.code, 'AccessControlException');
  }
  const create = () => issue(group, { user: 'root' }, { rfsOwner: 'bob', rfsLifetimeMs: 10 * maxLifetimeMs });
  const [long, other] = [create(), issue(group, { user: 'root' }, { rfsLifetimeMs: 10 * maxLifetimeMs })];
  group.clock.advance(2 * maxLifetimeMs);
  const stateless = node.services.tokens.issueStateless({ user: 'bob', realUser: undefined }, '', '') as TokenProto;
  assert.deepEqual([revoke('alice').refusal?.code, holder(group, long)], ['AccessControlException', 'bob']);
  revoke('root');
  const next = create();
  const holders = [long, stateless, other, next].map((token) => holder(group, token));
  assert.deepEqual(holders, ['InvalidToken', 'InvalidToken', 'root', 'bob']);
  revoke('root');
  assert.equal(holder(group, next), 'InvalidToken');
});

test("a user who knows another user's client id can neither read nor poison its retry cache entries", () => {
  const group = closedGroup();
  const node = group.node(2);
  const remove = (src: string, user: string, callId: number) =>
    node.call('delete', { src, recursive: true }, { user, callId, authMethod: 'KERBEROS' });
  const make = (src: string, user: string, perm: number) =>
    node.call('mkdirs', { src, masked: { perm }, createParent: true }, { user });
  make('/a', 'root', 0o755);
  make('/a/b', 'root', 0o755);
  make('/a/c', 'root', 0o755);
  make('/open', 'root', 0o777);
  make('/open/d', 'eve', 0o777);
  assert.deepEqual(
    [1, 2].map(() => remove('/a/b', 'root', 1000).response),
    [{ result: true }, { result: true }],
  );
  assert.equal(remove('/a/c', 'eve', 1000).refusal?.code, 'AccessControlException');
  assert.deepEqual(remove('/open/d', 'eve', 1001).response, { result: true });
  remove('/a/c', 'root', 1001);
  assert.equal(node.call('getFileInfo', { src: '/a/c' }).response?.fs, undefined);
});

function createKey(group: TestNamenodeGroup, context: Partial<CallContext> = {}, user?: string) {
  const { response, refusal } = group.node(2).call('rfsCreateS3Key', { user }, context);
  assert.equal(refusal, undefined);
  return response as NonNullable<typeof response>;
}

function secretOf(group: TestNamenodeGroup, accessKeyId: string) {
  const { response, refusal } = group.node(3).call('rfsGetS3Secret', { accessKeyId }, { user: 'root' });
  assert.equal(refusal, undefined);
  return response?.secret;
}

test('the secret of an S3 key is in no log entry, and its token lives exactly as long as the key', () => {
  const group = closedGroup();
  const { accessKeyId, secretKey } = createKey(group, { groups: ['analysts'] });
  assert.match(`${accessKeyId} ${secretKey}`, /^RFS[A-Z2-7]{17} [0-9a-f]{40}$/);
  assert.ok(group.log.every(({ data }) => !Buffer.from(data).includes(secretKey)));
  const secret = secretOf(group, accessKeyId);
  assert.equal(secret?.secretKey, secretKey);
  const token = secret?.token as TokenProto;
  group.clock.advance(2 * maxLifetimeMs);
  const { owner } = verify(group, 1, token) as ValidToken;
  assert.deepEqual(owner, { user: 'alice', realUser: accessKeyId, groups: ['analysts'] });
  assert.equal(group.node(2).call('rfsRevokeS3Key', { accessKeyId }).refusal, undefined);
  assert.deepEqual([secretOf(group, accessKeyId), holder(group, token)], [undefined, 'InvalidToken']);
  assert.ok(group.node(1).services.tokens.hasEnded(token.identifier));
});

test('an S3 key and its token expire together, and the next key of its user takes its row away', () => {
  const group = closedGroup();
  const create = (lifetimeMs: number) => group.node(2).call('rfsCreateS3Key', { lifetimeMs });
  const listed = () => group.node(1).call('rfsListS3Keys', {}).response?.keys ?? [];
  for (const wrong of [0, 2 ** 53 - 1]) assert.equal(create(wrong).refusal?.code, 'HadoopIllegalArgumentException');
  const { accessKeyId } = create(60_000).response!;
  group.clock.advance(59_000);
  const token = secretOf(group, accessKeyId)?.token as TokenProto;
  assert.equal(holder(group, token), 'alice');
  group.clock.advance(2000);
  assert.deepEqual([secretOf(group, accessKeyId), holder(group, token)], [undefined, 'InvalidToken']);
  assert.ok(group.node(1).services.tokens.hasEnded(token.identifier));
  assert.deepEqual(
    listed().map(({ createdMs, expiresMs = 0 }) => expiresMs - createdMs),
    [60_000],
  );
  const next = createKey(group).accessKeyId;
  assert.deepEqual(
    listed().map((key) => [key.accessKeyId, key.expiresMs]),
    [[next, undefined]],
  );
});

test('users manage only their own S3 keys, even without permissions, and a token gets no secret', () => {
  const group = closedGroup(false);
  const node = group.node(2);
  const own = createKey(group).accessKeyId;
  const { accessKeyId } = createKey(group, { user: 'root' }, 'bob');
  const rootByToken = { user: 'root', authMethod: 'TOKEN' } as const;
  for (const { refusal } of [
    node.call('rfsCreateS3Key', { user: 'bob' }),
    node.call('rfsListS3Keys', { user: 'bob' }),
    node.call('rfsRevokeS3Key', { accessKeyId }),
    node.call('rfsGetS3Secret', { accessKeyId: own }),
    node.call('rfsCreateS3Key', {}, rootByToken),
    node.call('rfsCreateS3Key', {}, { realUser: 'oozie' }),
    node.call('rfsGetS3Secret', { accessKeyId }, rootByToken),
  ]) {
    assert.equal(refusal?.code, 'AccessControlException');
  }
  const listed = (user: string, startAfter?: string) =>
    node.call('rfsListS3Keys', { startAfter }, { user }).response?.keys.map((key) => key.accessKeyId);
  const all = [own, accessKeyId].sort();
  assert.deepEqual([listed('alice'), listed('root'), listed('root', all[0])], [[own], all, all.slice(1)]);
  assert.equal(secretOf(group, 'x'.repeat(5000)), undefined);
});

test('a user has at most 100 S3 keys, and revoking their tokens ends these and no others', () => {
  const group = closedGroup();
  const other = createKey(group, { user: 'alice2' }).accessKeyId;
  for (let count = 0; count < 100; count++) createKey(group);
  assert.match(group.node(1).call('rfsCreateS3Key', {}).refusal?.message ?? '', /has 100 S3 keys/);
  group.node(1).call('cancelDelegationToken', { token: NO_TOKEN, rfsOwner: 'alice' }, { user: 'root' });
  const left = group.node(1).call('rfsListS3Keys', {}, { user: 'root' }).response?.keys;
  assert.deepEqual(
    left?.map((key) => key.accessKeyId),
    [other],
  );
});

test('a revocation invalidates credentials that a proxy user or superuser obtained for others, and the rest are listed', () => {
  const group = closedGroup();
  const node = group.node(2);
  const root = { user: 'root' };
  const revoke = (rfsOwner: string) => node.call('cancelDelegationToken', { token: NO_TOKEN, rfsOwner }, root);
  const listed = (caller: string, user?: string) => {
    const { response, refusal } = node.call('rfsListTokens', { user }, { user: caller });
    return refusal?.code ?? response?.tokens.map(({ owner, issuers }) => [owner, ...issuers].join(' by '));
  };
  const stateless = node.services.tokens.issueStateless({ user: 'alice', realUser: 'oozie' }, '', '') as TokenProto;
  const tokens = [
    issue(group),
    issue(group, { realUser: 'oozie' }),
    stateless,
    issue(group, root, { rfsOwner: 'bob' }),
  ];
  const { accessKeyId } = createKey(group, root, 'bob');
  assert.deepEqual(listed('root'), ['alice', 'alice by oozie', 'bob by root']);
  assert.deepEqual([listed('oozie'), listed('bob', 'alice')], [['alice by oozie'], 'AccessControlException']);

  revoke('oozie');
  assert.deepEqual(
    tokens.map((token) => holder(group, token)),
    ['alice', 'InvalidToken', 'InvalidToken', 'bob'],
  );
  revoke('root');
  assert.deepEqual([listed('root'), secretOf(group, accessKeyId)], [['alice'], undefined]);
  assert.equal(holder(group, issue(group, { realUser: 'oozie' })), 'alice', 'a new token is valid');
  const fresh = createKey(group, root, 'bob').accessKeyId;
  assert.deepEqual(
    node.call('rfsListS3Keys', {}, root).response?.keys.map((key) => key.accessKeyId),
    [fresh],
  );

  group.clock.advance(renewIntervalMs + 1);
  revoke('oozie');
  const revokedSince = (sinceMs: number) =>
    node.call('rfsListRevocations', { sinceMs }).response?.revocations.map(({ user }) => user);
  assert.deepEqual(
    [revokedSince(0), revokedSince(group.clock.nowMs()), listed('root')],
    [['root', 'oozie'], ['oozie'], []],
  );
});
