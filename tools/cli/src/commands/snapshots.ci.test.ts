import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { ProcessCluster } from '@rfs/testing/cluster';
import { dfsadminCommand } from './dfsadmin/index.js';
import { ROOT_AS_SUPERUSER_ARGS, runFsShellInProcess } from './fs/shell.fixture.js';
import { findSubcommand } from './index.js';
import { type CapturedCommandResult, runCapturingOutput } from './run-command.fixture.js';

let cluster: ProcessCluster;

before(async () => {
  cluster = await ProcessCluster.start('--datanodes', '1', ...ROOT_AS_SUPERUSER_ARGS);
});

after(() => cluster.stop());

const fs = async (...args: string[]): Promise<CapturedCommandResult> => {
  const { code, out, err } = await runFsShellInProcess(['--conf', cluster.description.conf, ...args], tmpdir());
  return { code, out, err };
};

const rfs = async (name: string, ...args: string[]): Promise<CapturedCommandResult> => {
  const entry = findSubcommand(name, []);
  assert.ok(entry, name);
  return runCapturingOutput(await entry.load(), '--conf', cluster.description.conf, ...args);
};

test("snapshots are created, renamed, compared and deleted with HDFS's messages", async () => {
  const { hdfs, conf } = cluster.description;
  const good = (out: string): CapturedCommandResult => ({ code: 0, out, err: '' });
  await fs('-mkdir', '-p', '/s/below');
  assert.equal((await runCapturingOutput(dfsadminCommand, '--conf', conf, '-allowSnapshot', '/s')).code, 0);
  assert.deepEqual(await fs('-createSnapshot', '/s', 'a'), good('Created snapshot /s/.snapshot/a\n'));
  assert.deepEqual(await fs('-renameSnapshot', '/s', 'a', 'b'), good(`Renamed snapshot a to b under ${hdfs}/s\n`));
  await fs('-touchz', '/s/below/new');
  const changes = 'M\t.\n+\t./new\n\n';
  const title = 'Difference between snapshot b and current directory under directory';
  assert.deepEqual(await rfs('snapshotDiff', '/s/below', 'b', '.'), good(`${title} /s/below:\n${changes}`));
  assert.match((await rfs('lsSnapshot', '/s')).out, / ACTIVE \/s\/\.snapshot\/b\n$/);
  assert.match((await rfs('lssnapshottabledir')).out, / 1 65536 \/s\n$/);
  assert.deepEqual(await fs('-deleteSnapshot', '/s', 'b'), good(`Deleted snapshot b under ${hdfs}/s\n`));
});

test('the snapshot commands have no options, as in HDFS', async () => {
  const missing = { code: 1, out: '', err: "createSnapshot: `-z': No such file or directory\n" };
  assert.deepEqual(await fs('-createSnapshot', '-z', 'a'), missing);
});
