import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isProcessAlive, killHard, until } from '../cluster/index.js';
import { startClusterForLogs } from './open-logs.fixture.js';

async function crash(...daemons: readonly { readonly pid: number }[]): Promise<void> {
  for (const { pid } of daemons) killHard(pid);
  await until('the daemons have exited', () => !daemons.some(({ pid }) => isProcessAlive(pid)));
}

test('with the recommended settings, a writer continues on two of three datanodes, but not on one', async (t) => {
  const { cluster, openLog } = await startClusterForLogs(t, '--datanodes', '3', '--restart', 'false');
  const [first, second] = cluster.description.datanodes;
  const log = await openLog('/log', 3);
  await crash(first!);
  await log.flush();
  await log.verify();
  await crash(second!);
  await assert.rejects(log.flush(), /Failed to replace a bad datanode/);
});

test('a writer outlasts a restart of all namenodes, and the safe mode after it', async (t) => {
  const { cluster, openLog } = await startClusterForLogs(t, '--datanodes', '1', '--namenodes', '3');
  // Without a complete block, safe mode would end at once.
  await (await openLog('/closed', 1)).close();
  const log = await openLog('/log', 1);
  await crash(...cluster.description.namenodes);
  await log.close();
  await log.verify();
});
