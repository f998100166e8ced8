import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SNAPSHOT } from '../http/snapshot.fixture.js';
import type { DatanodeFacts } from '../http/view.js';
import { openApiPort } from './api.fixture.js';

function nameOf({ ipAddr, xferPort }: DatanodeFacts): string {
  return `${ipAddr}:${xferPort}`;
}

test('changes need a superuser, the header, a page of this group, and a valid body', async (t) => {
  const { ask, address } = await openApiPort(t);
  const change = async (path: string, body: unknown, headers: Record<string, string> = {}) => {
    const all = { 'content-type': 'application/json', 'x-xsrf-header': '1', ...headers };
    const { status, text } = await ask(path, { method: 'POST', headers: all, body: JSON.stringify(body) });
    return [status, JSON.parse(text).RemoteException?.message ?? text];
  };
  const on = { on: true };
  assert.deepEqual(await change('/api/v1/leader?user.name=root', {}), [200, '{"leader":"nn1"}']);
  const asked = 'setSafeMode {"action":2,"checked":false} root';
  assert.deepEqual(await change('/api/v1/safemode?user.name=root', on), [403, asked]);
  assert.deepEqual(await change('/api/v1/safemode?user.name=root', on, { origin: `http://${address}` }), [403, asked]);
  const foreign = await change('/api/v1/safemode?user.name=root', on, { origin: 'http://evil.example' });
  assert.match(String(foreign), /^403,Web pages of http:..evil.example may not use this server/);
  assert.match(String(await change('/api/v1/safemode', on)), /^403,Access denied for user dr.who/);
  const wrong = await change('/api/v1/safemode?user.name=root', { on: 1 });
  assert.deepEqual(wrong, [400, 'body.on: Expected boolean']);
  const extra = await change('/api/v1/safemode?user.name=root', { on: true, off: 1 });
  assert.deepEqual(extra, [400, 'body.off: Unexpected property']);
  const bare = await ask('/api/v1/safemode?user.name=root', { method: 'POST' });
  assert.equal(bare.status, 400);
  assert.match(bare.text, /Missing Required Header for CSRF/);
});

test('who takes a datanode out of service is first told what this means', async (t) => {
  const { ask } = await openApiPort(t);
  const headers = { 'content-type': 'application/json', 'x-xsrf-header': '1' };
  const warnings = async (action: string) => {
    const body = JSON.stringify({ ask: true, action, datanodes: SNAPSHOT.datanodes.map(nameOf) });
    return JSON.parse((await ask('/api/v1/datanodes?user.name=root', { method: 'POST', headers, body })).text).warnings;
  };
  const few = 'Only 0 datanodes would stay in service, and files are to have 3 replicas: ';
  assert.deepEqual(await warnings('maintenance'), [`${few}new files would have fewer until other datanodes join.`]);
  const [first] = await warnings('decommission');
  assert.match(first, /their blocks cannot all be copied elsewhere/);
  assert.deepEqual(await warnings('recommission'), []);
});

test('a follower forwards requests to the leader, and answers itself while there is none', async (t) => {
  const leader = await openApiPort(t);
  let leads: string | undefined = leader.address;
  const follower = await openApiPort(t, { leader: () => leads });
  const answered = async () => JSON.parse((await follower.ask('/api/v1/overview?user.name=ann')).text);
  assert.equal((await answered()).leader, 'nn1');
  leads = undefined;
  assert.equal((await answered()).leader, null);
  // No process listens on this port.
  leads = '127.0.0.1:1';
  assert.equal((await answered()).leader, 'nn2');
});
