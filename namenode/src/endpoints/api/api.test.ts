import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TEST_NAMENODE_STATUS } from '../http/namenode-status.fixture.js';
import type { DatanodeStatusSnapshot } from '../http/namenode-view.js';
import { openTestApiServer } from './api.fixture.js';

function nameOf({ ipAddr, xferPort }: DatanodeStatusSnapshot): string {
  return `${ipAddr}:${xferPort}`;
}

test('mutating API requests need a superuser, the CSRF header, an origin in this group, and a valid body', async (t) => {
  const { request, address } = await openTestApiServer(t);
  const change = async (path: string, body: unknown, headers: Record<string, string> = {}) => {
    const all = { 'content-type': 'application/json', 'x-xsrf-header': '1', ...headers };
    const { status, text } = await request(path, { method: 'POST', headers: all, body: JSON.stringify(body) });
    return [status, JSON.parse(text).RemoteException?.message ?? text];
  };
  const on = { on: true };
  assert.deepEqual(await change('/api/v1/leader?user.name=root', {}), [200, '{"leader":"nn1"}']);
  const requested = 'setSafeMode {"action":2,"checked":false} root';
  assert.deepEqual(await change('/api/v1/safemode?user.name=root', on), [403, requested]);
  assert.deepEqual(await change('/api/v1/safemode?user.name=root', on, { origin: `http://${address}` }), [
    403,
    requested,
  ]);
  const foreign = await change('/api/v1/safemode?user.name=root', on, { origin: 'http://evil.example' });
  assert.match(String(foreign), /^403,Web pages of http:..evil.example may not use this server/);
  assert.match(String(await change('/api/v1/safemode', on)), /^403,Access denied for user dr.who/);
  const wrong = await change('/api/v1/safemode?user.name=root', { on: 1 });
  assert.deepEqual(wrong, [400, 'body.on: Expected boolean']);
  const extra = await change('/api/v1/safemode?user.name=root', { on: true, off: 1 });
  assert.deepEqual(extra, [400, 'body.off: Unexpected property']);
  const bare = await request('/api/v1/safemode?user.name=root', { method: 'POST' });
  assert.equal(bare.status, 400);
  assert.match(bare.text, /Missing Required Header for CSRF/);
});

test('a dry run of decommissioning lists its consequences', async (t) => {
  const { request } = await openTestApiServer(t);
  const headers = { 'content-type': 'application/json', 'x-xsrf-header': '1' };
  const warnings = async (action: string) => {
    const body = JSON.stringify({ dryRun: true, action, datanodes: TEST_NAMENODE_STATUS.datanodes.map(nameOf) });
    return JSON.parse((await request('/api/v1/datanodes?user.name=root', { method: 'POST', headers, body })).text)
      .warnings;
  };
  const few = 'Only 0 datanodes would stay in service, but the default replication is 3: ';
  assert.deepEqual(await warnings('maintenance'), [
    `${few}new files would have fewer replicas until more datanodes join.`,
  ]);
  const [first] = await warnings('decommission');
  assert.match(first, /their blocks cannot all be copied elsewhere/);
  assert.deepEqual(await warnings('recommission'), []);
});

test('a follower forwards requests to the leader, and serves them itself while there is none', async (t) => {
  const leader = await openTestApiServer(t);
  let leads: string | undefined = leader.address;
  const follower = await openTestApiServer(t, { leader: () => leads });
  const answered = async () => JSON.parse((await follower.request('/api/v1/overview?user.name=ann')).text);
  assert.equal((await answered()).leader, 'nn1');
  leads = undefined;
  assert.equal((await answered()).leader, null);
  // No process listens on this port.
  leads = '127.0.0.1:1';
  assert.equal((await answered()).leader, 'nn2');
});
