import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom, systemClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { dfsClientOf, ProcessCluster, runRfs } from '../cluster/index.js';
import { GREEDY_USER_HOME, GREEDY_USER_NAME, GREEDY_USER_QUOTA, GreedyUser } from './greedy-user.js';

/**
 * `main.js DIRECTORY SECONDS NAMENODES`: one ordinary user consumes all that she can, with access policies and undelete on. Meanwhile
 * all calls of another user must succeed, and each namenode's memory and disk must stay below their bounds.
 */
const [directory = '', seconds = '', namenodeCount = ''] = process.argv.slice(2);

/** The journal, the events and the retained entries each get this much, so that their limits are reached within a minute. */
const BUDGET = '32m';
const MAX_DISK_MIB = 1024;
const MAX_MEMORY_MIB = 1536;
/** The other user's round of calls must end within this time. It is far above the usual one, because this is no benchmark. */
const MAX_ROUND_MS = 20_000;

function writePolicies(): string {
  const accesses = ['read', 'write', 'execute'].map((type) => ({ type, isAllowed: true }));
  const on = (id: number, path: string) => ({
    id,
    name: path,
    resources: { path: { values: [path], isRecursive: true } },
  });
  const policies = [
    { ...on(1, GREEDY_USER_HOME), policyItems: [{ users: [GREEDY_USER_NAME], accesses }] },
    { ...on(2, '/*/secret*'), denyPolicyItems: [{ groups: ['public'], accesses }] },
  ];
  const file = join(directory, 'policies.json');
  writeFileSync(file, JSON.stringify({ serviceName: 'lake', policyVersion: 1, policies }));
  return file;
}

/** A change, a file with data and a read over WebHDFS. Throws if one fails. */
async function useNormally(dfs: DfsClient, webhdfs: string): Promise<void> {
  const out = await dfs.create('/bob/file', { overwrite: true });
  await out.write(Buffer.from('content'));
  await out.close();
  const response = await fetch(`${webhdfs.replace('webhdfs:', 'http:')}/webhdfs/v1/bob/file?op=OPEN&user.name=bob`);
  assert.equal(await response.text(), 'content');
}

function usageOf({ description }: ProcessCluster): { memoryMib: number; diskMib: number } {
  const memoryKib = (pid: number) => Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  // du fails when a segment of the journal is deleted meanwhile, and still prints the sum.
  const diskMib = (dir: string) =>
    Number.parseInt(execFileSync('sh', ['-c', 'du -sm "$0" 2>/dev/null; true', join(dir, 'name')]).toString(), 10);
  return {
    memoryMib: Math.round(Math.max(...description.namenodes.map(({ pid }) => memoryKib(pid))) / 1024),
    diskMib: Math.max(...description.namenodes.map(({ dir }) => diskMib(dir))),
  };
}

const settings = [
  `rfs.ranger.policy.file=${writePolicies()}`,
  'rfs.delete.retention=1d',
  'rfs.delete.retention.min-free=0',
  'rfs.journal.segment.bytes=8m',
  ...['delete.retention.max-metadata-bytes', 'events.retained.bytes', 'journal.retained.bytes'].map(
    (key) => `rfs.${key}=${BUDGET}`,
  ),
];
const cluster = await ProcessCluster.start(
  '--namenodes',
  namenodeCount,
  '--datanodes',
  '1',
  '--s3',
  '--no-restart',
  ...settings.flatMap((each) => ['-D', each]),
);
const eve = new GreedyUser(cluster, seededRandom(1));
const bob = dfsClientOf(cluster, cluster.rpc, 'bob');
try {
  for (const words of [
    `fs -mkdir ${GREEDY_USER_HOME} /bob`,
    `fs -chown ${GREEDY_USER_NAME} ${GREEDY_USER_HOME}`,
    'fs -chown bob /bob',
    `dfsadmin -setQuota ${GREEDY_USER_QUOTA.names} ${GREEDY_USER_HOME}`,
    `dfsadmin -setSpaceQuota ${GREEDY_USER_QUOTA.bytes} ${GREEDY_USER_HOME}`,
  ]) {
    assert.equal((await runRfs(words.split(' '), { HADOOP_CONF_DIR: cluster.description.conf })).code, 0, words);
  }
  const startMs = systemClock.monotonicMs();
  const elapsedSeconds = () => (systemClock.monotonicMs() - startMs) / 1000;
  const isOver = () => elapsedSeconds() > Number(seconds);
  const watch = async () => {
    while (!isOver()) {
      const roundsMs: number[] = [];
      for (const endSeconds = elapsedSeconds() + 15; elapsedSeconds() < endSeconds; await sleep(100)) {
        const beforeMs = systemClock.monotonicMs();
        await useNormally(bob, cluster.description.webhdfs);
        roundsMs.push(Math.round(systemClock.monotonicMs() - beforeMs));
      }
      const [{ memoryMib, diskMib }, slowestMs] = [usageOf(cluster), Math.max(...roundsMs)];
      const line = `${Math.round(elapsedSeconds())} s: ${roundsMs.length} rounds of bob, the slowest ${slowestMs} ms; ${memoryMib} MiB of memory, ${diskMib} MiB of disk`;
      console.log(line);
      assert.ok(slowestMs < MAX_ROUND_MS && memoryMib < MAX_MEMORY_MIB && diskMib < MAX_DISK_MIB, line);
    }
  };
  await Promise.all([eve.play(isOver), watch()]);
  for (const [name, { done, refused }] of eve.counts) {
    console.log(`${name}: ${done} done, ${refused} refused`);
    assert.ok(done > 0, `${name} never succeeded, so it has tested nothing`);
  }
} finally {
  eve.close();
  bob.close();
  await cluster.stop();
}
