// Needs the features: backup
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { RFS_PROGRAM_PATH, runRfs, until } from '../cluster/index.js';
import { RecoveryGuideRunner } from '../recovery/guide.fixture.js';
import { startCorruptibleMembers } from './members.fixture.js';

const WITH_BUG = { NODE_OPTIONS: `--import=${new URL('./crashing-entry.fixture.js', import.meta.url)}` };

for (const count of ['1', '3']) {
  test(`an entry that crashes every namenode of ${count} is found and discarded offline`, async (t) => {
    const { members, rfs, byRole, untilHealthy } = await startCorruptibleMembers(t, '--namenodes', count);
    for (const member of members) await member.stop();
    for (const member of members) member.start(WITH_BUG);
    await untilHealthy();
    await rfs(`fs -put ${RFS_PROGRAM_PATH} /kept`);
    const [chosen, ...others] = await byRole();
    assert.notEqual(await chosen.caller.mkdirs('/fatal'), 'done');
    await chosen.process!.ended;
    chosen.start(WITH_BUG);
    await until(
      'a majority has crashed',
      () => 2 * members.filter(({ process }) => process!.isGone).length > members.length,
    );
    for (const member of members) await member.stop('SIGKILL');

    const environment = { ...WITH_BUG, HADOOP_CONF_DIR: join(chosen.described.dir, 'conf') };
    const restore = (...words: string[]) => runRfs(['restore', '--in-place', ...words], environment);
    const words = { INDEX: '' };
    const guide = new RecoveryGuideRunner('A log entry crashes every namenode', words);
    const trace = await guide.run('rfs restore --in-place --dry-run', environment, null);
    const culprit = trace.trim().split('\n').at(-1)!;
    assert.match(culprit, /^\d+ \S+Z \S+ MKDIRS "\/fatal"$/);
    assert.match((await restore('--discard-from', '2')).err, /already contains entry 2/);
    assert.match((await restore('--discard-from', '9999')).err, /ends with entry/);
    words.INDEX = culprit.split(' ')[0]!;
    const { out: listed } = await restore('--discard-from', words.INDEX, '--dry-run');
    for (const out of [listed, await guide.run('rfs restore --in-place --discard-from', environment)])
      assert.ok(out.includes(culprit) && !out.includes('/kept'), out);
    guide.checkAllRan();

    for (const { nameDirectory } of others) {
      for (const name of readdirSync(nameDirectory))
        if (name !== 'cluster-secret') rmSync(join(nameDirectory, name), { recursive: true });
    }
    for (const member of members) await member.start(WITH_BUG).rpc();
    await until(
      'all members have joined',
      async () => JSON.parse(await rfs('haadmin -status --json')).members.length === members.length,
    );
    await untilHealthy();
    await rfs('dfsadmin -safemode forceExit');
    await rfs('fs -mkdir /later');
    for (const { caller } of members) {
      const found = await Promise.all(['/kept', '/fatal', '/later'].map((path) => caller.exists(path)));
      assert.deepEqual(found, [true, false, true]);
    }
    assert.equal(await rfs('fs -cat /kept'), readFileSync(RFS_PROGRAM_PATH, 'utf8'));
  });
}
