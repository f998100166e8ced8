import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { dfsClientOf, resumeProcess, suspendProcess, until } from '../cluster/index.js';
import { DEFAULT_WRITERS, startClusterForLogs } from './open-logs.fixture.js';

const PAUSE_MS = 12_000;

for (const count of ['3', '5']) {
  test(`no writer fails while each of ${count} datanodes pauses in turn`, async (t) => {
    const { cluster, openLog } = await startClusterForLogs(t, ...DEFAULT_WRITERS, '--datanodes', count);
    const logs = await Promise.all([1, 2, 3, 4].map((i) => openLog(`/log${i}`, 3)));
    for (const { id, pid } of cluster.description.datanodes) {
      suspendProcess(pid);
      const resumed = sleep(PAUSE_MS).then(() => resumeProcess(pid));
      const [added] = await Promise.all([openLog(`/${id}`, 3), ...logs.map(({ flush }) => flush())]).finally(
        () => resumed,
      );
      logs.push(added);
    }
    for (const { close, verify } of logs) await close().then(verify);
  });
}

test('hflush, new files and lease recovery do not wait for the timeout of a frozen datanode', async (t) => {
  // With this timeout, no step can succeed by waiting for it.
  const { cluster, openLog } = await startClusterForLogs(
    t,
    ...DEFAULT_WRITERS,
    '--datanodes',
    '4',
    '--namenodes',
    '3',
    '-D',
    'dfs.client.socket-timeout=3600000',
  );
  const [first, frozen, last] = cluster.description.datanodes;
  const pipeline = [first!.data, frozen!.data, last!.data];
  const [log, abandoned] = [await openLog('/log', 3, pipeline), await openLog('/abandoned', 3, pipeline)];
  assert.ok((await log.locations()).includes(frozen!.data));
  const other = dfsClientOf(cluster);
  suspendProcess(frozen!.pid);
  try {
    await Promise.all([log.flush(), openLog('/early', 3, pipeline).then(({ close }) => close())]);
    for (const { locations, close, verify } of [log, await openLog('/late', 3, [frozen!.data])]) {
      assert.equal((await locations()).filter((address) => address !== frozen!.data).length, 3);
      await close().then(verify);
    }
    await until('the lease is recovered', () => other.recoverLease('/abandoned'));
    await abandoned.verify();
  } finally {
    resumeProcess(frozen!.pid);
    other.close();
  }
});
