import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { getconfCommand } from './getconf.js';
import { runCapturingOutput } from './run-command.fixture.js';

const directory = mkdtempSync(join(tmpdir(), 'rfs-getconf-'));
after(() => rmSync(directory, { recursive: true }));

const property = (name: string, value: string): string =>
  `<property><name>${name}</name><value>${value}</value></property>`;
writeFileSync(
  join(directory, 'hdfs-site.xml'),
  `<configuration>${[
    property('dfs.nameservices', 'ns1'),
    property('dfs.ha.namenodes.ns1', 'a,b'),
    property('dfs.namenode.rpc-address.ns1.a', 'hosta:8020'),
    property('dfs.namenode.rpc-address.ns1.b', 'hostb:8021'),
    property('dfs.namenode.shared.edits.dir', 'qjournal://j1:8485;j2:8485/ns1'),
    property('dfs.blocksize', '1m'),
  ].join('')}</configuration>`,
);

const getconf = (...args: readonly string[]) => runCapturingOutput(getconfCommand, '--conf', directory, ...args);

test('getconf lists the namenodes and the journal nodes', async () => {
  assert.deepEqual(await getconf('-namenodes'), { code: 0, out: 'hosta hostb\n', err: '' });
  assert.equal((await getconf('-nnRpcAddresses')).out, 'hosta:8020\nhostb:8021\n');
  assert.equal((await getconf('-journalNodes')).out, 'j1 j2\n');
});

test("the value of a key comes from the user's files, or else from HDFS's default files", async () => {
  assert.equal((await getconf('-confKey', 'dfs.blocksize')).out, '1m\n');
  assert.equal((await getconf('-confkey', 'dfs.heartbeat.interval')).out, '3\n');
  assert.match((await getconf('-confKey', 'dfs.namenode.name.dir')).out, /^file:\/\/\/.+\/dfs\/name\n$/);
  assert.deepEqual(await getconf('-confKey', 'nix'), { code: 255, out: '', err: 'Configuration nix is missing.\n' });
});

test('wrong arguments give the exit code 255, as in Hadoop', async () => {
  assert.equal((await getconf('-namenodes', 'x')).err, 'Did not expect argument: x\n');
  assert.equal((await getconf('-confKey')).err, 'usage: -confKey [key]\n');
  assert.equal((await getconf('-nix')).code, 255);
});
