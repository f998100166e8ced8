import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommandContext } from '../contract/command.js';
import { namenodeCommand } from './namenode.js';
import { runCapturingOutput as run } from './run-command.fixture.js';

/** The first error of a namenode with these addresses. One setting is wrong for nn1, and another one for nn2. */
async function refusalWith(nn1: string, nn2: string, more: Record<string, string> = {}): Promise<string> {
  let output = '';
  const take = (text: string): void => {
    output += text;
  };
  const terminal = { out: take, err: take, taken: async () => {}, interactive: false, columns: 80 };
  const context: CommandContext = { terminal, environment: {}, features: [], workingDirectory: '/' };
  const settings = {
    'dfs.nameservices': 'ns',
    'dfs.ha.namenodes.ns': 'nn1,nn2',
    'dfs.namenode.rpc-address.ns.nn1': `${nn1}:8020`,
    'dfs.namenode.rpc-address.ns.nn2': `${nn2}:8020`,
    'dfs.namenode.http-address.ns.nn1': 'nn1:1000001',
    'dfs.namenode.http-address.ns.nn2': 'nn2:1000002',
    ...more,
  };
  const args = Object.entries(settings).flatMap(([key, value]) => ['-D', `${key}=${value}`]);
  assert.equal(await namenodeCommand.run(args, context), 2);
  return output;
}

test('a namenode finds its own settings, also when they have another name for its machine', async () => {
  assert.match(await refusalWith('localhost', '192.0.2.7'), /1000001/);
  // The system takes 127.1 for 127.0.0.1, so it is like a second name.
  assert.match(await refusalWith('192.0.2.7', '127.1'), /1000002/);
});

test('a namenode finds its nameservice among those of other clusters', async () => {
  const second = {
    'dfs.nameservices': 'backup,ns',
    'dfs.ha.namenodes.backup': 'nn1,nn2',
    'dfs.namenode.rpc-address.backup.nn1': '192.0.2.8:8020',
    'dfs.namenode.rpc-address.backup.nn2': '192.0.2.9:8020',
  };
  assert.match(await refusalWith('192.0.2.7', 'localhost', second), /1000002/);
  const named = { ...second, 'dfs.ha.namenode.id': 'nn1' };
  assert.match(await refusalWith('192.0.2.6', '192.0.2.7', { ...named, 'dfs.internal.nameservices': 'ns' }), /1000001/);
  assert.match(await refusalWith('192.0.2.6', '192.0.2.7', { ...named, 'fs.defaultFS': 'hdfs://ns' }), /1000001/);
  assert.match(await refusalWith('192.0.2.6', '192.0.2.7', named), /dfs.nameservice.id.*one of backup, ns/);
  assert.match(await refusalWith('a', 'b', { 'dfs.internal.nameservices': 'nss' }), /nss is not in dfs.nameservices/);
});

test("HDFS's -format is refused with what to do instead", async () => {
  const { code, err } = await run(namenodeCommand, '-format', '-force');
  assert.equal(code, 2);
  assert.match(err, /There is no -format.*--bootstrap/);
});
