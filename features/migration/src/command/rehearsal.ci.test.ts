import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { formatAddress } from '@rfs/base/address';
import { listenOn } from '@rfs/base/network';
import { checkMigration, runCutover } from '../cutover/index.js';
import { StoppedNamenodeFixture } from '../cutover/stopped-namenode.fixture.js';
import { rehearseStart } from './rehearsal.js';

const nothing = (): void => undefined;

test('what would prevent the start is found before the fence', async (t) => {
  const busy = await listenOn(createServer(), { host: '127.0.0.1', port: 0 });
  t.after(() => busy.close());
  const machine = new StoppedNamenodeFixture(t);
  const [usual, bad] = [machine.settings, machine.path('bad')];
  writeFileSync(bad, 'neither a key nor a directory', { mode: 0o600 });
  const rehearse = (apache: 'running' | 'stopped') => () => rehearseStart(machine.config, machine.env, [], apache);
  const https = { 'dfs.http.policy': 'HTTPS_ONLY', 'ssl.server.keystore.location': bad };
  for (const [settings, cause] of [
    [https, bad],
    [{ ...https, 'rfs.ssl.server.credential.provider.path': `jceks://file${bad}` }, 'not a JCEKS file'],
    [{ 'dfs.http.policy': 'HTTPS_ONLY' }, 'needs a certificate'],
    [{ 'rfs.audit.file': `${bad}/audit.log` }, bad],
    [{ 'rfs.cluster.secret-file': bad }, 'incomplete'],
    [{ 'dfs.namenode.servicerpc-address': formatAddress(busy) }, 'the port is in use'],
    [{ 'rfs.namenode.member-address': formatAddress(busy) }, 'the port is in use'],
  ] as const) {
    machine.settings = { ...usual, ...settings };
    await assert.rejects(
      runCutover(machine.config, machine.env, nothing, rehearse('stopped')),
      new RegExp(`would not start.*${cause}`, 's'),
    );
    assert.equal(await machine.isFenced(), false);
  }
  const { refusals } = await checkMigration(machine.config, machine.env, nothing, rehearse('running'));
  assert.match(refusals.join(), /member-address.*the port is in use/);

  // The running Apache namenode holds the service port.
  machine.settings = {
    ...usual,
    'dfs.namenode.servicerpc-address': formatAddress(busy),
    'dfs.namenode.support.allow.format': 'false',
  };
  const files = readdirSync(machine.top, { recursive: true });
  await rehearse('running')();
  assert.deepEqual(readdirSync(machine.top, { recursive: true }), files);
});
