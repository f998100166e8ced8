import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isProcessAlive, requestProcessStop, until } from '../cluster/index.js';
import { DEFAULT_WRITERS, startClusterForLogs } from './open-logs.fixture.js';

test('an open log keeps its replicas through rolling restarts of three datanodes', async (t) => {
  const { cluster, rfs, openLog } = await startClusterForLogs(
    t,
    ...DEFAULT_WRITERS,
    '--datanodes',
    '3',
    '--namenodes',
    '3',
  );
  for (const isUpgrade of [false, true]) {
    const log = await openLog(`/log-${isUpgrade}`, 3);
    const logs = isUpgrade ? [log, await openLog('/sole', 1)] : [log];
    for (const { pid, ipc } of cluster.now().datanodes) {
      if (isUpgrade) await rfs('dfsadmin', '-shutdownDatanode', ipc, 'upgrade');
      else requestProcessStop(pid);
      await until('the datanode has restarted', async () => {
        const hasStopped = !isProcessAlive(pid);
        for (const { flush } of logs) await flush();
        return hasStopped && cluster.now().datanodes.every((each) => isProcessAlive(each.pid));
      });
      assert.equal((await log.locations()).length, 3);
    }
    for (const { close, verify } of logs) await close().then(verify);
  }
});
