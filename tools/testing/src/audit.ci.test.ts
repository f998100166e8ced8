import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { AUDIT_TEST_SETTINGS, normalizeAuditLog, sendAuditedRequests } from './audit/index.js';
import { ProcessCluster } from './cluster/index.js';

const RECORDED = new URL('../clients/hadoop/audit/recorded.txt', import.meta.url);

test('the audit log has the lines of Apache HDFS, over RPC and WebHDFS', async () => {
  const work = mkdtempSync(join(tmpdir(), 'rfs-audit-'));
  const file = join(work, 'audit.log');
  const settings = [`rfs.audit.file=${file}`, ...AUDIT_TEST_SETTINGS].flatMap((setting) => ['-D', setting]);
  const cluster = await ProcessCluster.start('--datanodes', '1', ...settings);
  try {
    const { namenodes, webhdfs } = cluster.description;
    await sendAuditedRequests(namenodes[0]?.rpc as string, webhdfs);
  } finally {
    await cluster.stop();
  }
  assert.deepEqual(
    normalizeAuditLog(readFileSync(file, 'utf8')).split('\n'),
    readFileSync(RECORDED, 'utf8').split('\n'),
  );
  rmSync(work, { recursive: true });
});
