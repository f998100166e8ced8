// Fails each durable step of the cutover and of the rollback in turn, and then follows "If a step fails" in
// docs/migrate/from-hdfs.md. storage.test.ts interrupts the calls to journal nodes.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { mock, type TestContext, test } from 'node:test';
import { exportToApache } from './rollback.js';
import { createMigratedFixture, StoppedNamenodeFixture } from './stopped-namenode.fixture.js';

/** Yields a copy of `original` for each rename, removal and sync of `command`, after that step has failed on the copy. */
async function* failuresOf(t: TestContext, original: StoppedNamenodeFixture, command: 'adopt' | 'export') {
  for (let step = 0; ; step++) {
    const machine = new StoppedNamenodeFixture(t, original);
    let left = step;
    const failing =
      <Args extends unknown[], Result>(real: (...args: Args) => Result) =>
      (...args: Args): Result => {
        if (left-- === 0) throw Object.assign(new Error('injected'), { code: 'EIO' });
        return real(...args);
      };
    mock.method(fs, 'renameSync', failing(fs.renameSync));
    mock.method(fs, 'unlinkSync', failing(fs.unlinkSync));
    mock.method(fs, 'fsyncSync', failing(fs.fsyncSync));
    mock.method(fs.promises, 'rename', failing(fs.promises.rename));
    syncBuiltinESMExports();
    const [{ status }] = await Promise.allSettled([machine[command]()]);
    mock.restoreAll();
    syncBuiltinESMExports();
    if (left >= 0) {
      assert.ok(status === 'fulfilled' && step > 10, `${status} with ${step} steps`);
      return t.diagnostic(`${step} steps`);
    }
    if (!(await machine.isFenced())) await assertOnlyApacheStarts(new StoppedNamenodeFixture(t, machine));
    yield machine;
  }
}

async function assertOnlyApacheStarts(machine: StoppedNamenodeFixture): Promise<void> {
  assert.equal(await machine.isFenced(), false);
  await assert.rejects(machine.serve(), /a file system of Apache|has not finished|was exported/);
}

test('after a failure at any step of the cutover, either system can be made to serve, and never both', async (t) => {
  const control = new StoppedNamenodeFixture(t);
  await control.adopt();
  const entries = await control.serve();
  for await (const machine of failuresOf(t, new StoppedNamenodeFixture(t), 'adopt')) {
    const aborted = new StoppedNamenodeFixture(t, machine);
    await aborted.abort().catch(async (error: Error) => {
      assert.match(error.message, /run "rfs namenode --export"/);
      await aborted.export();
    });
    await assertOnlyApacheStarts(aborted);
    await machine.adopt();
    assert.deepEqual([await machine.isFenced(), await machine.serve()], [true, entries]);
  }
});

test('after a failure at any step of the rollback, a repetition gives Apache all changes', async (t) => {
  const [migrated, entries] = await createMigratedFixture(t);
  for await (const machine of failuresOf(t, migrated, 'export')) {
    await machine.export();
    await assertOnlyApacheStarts(machine);
    machine.removeStateOfRfs();
    await machine.adopt();
    assert.equal(await machine.serve(), entries);
  }
});

test('the dry run of a rollback needs the secret, as the rollback does', async (t) => {
  const [machine] = await createMigratedFixture(t);
  machine.settings['rfs.cluster.secret-file'] = machine.path('missing');
  await assert.rejects(
    exportToApache(machine.config, machine.env, { force: true, dryRun: true }, () => undefined),
    /secret/,
  );
});
