import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import type { RemoteStoreEngine } from '@rfs/namenode/store';
import pg from 'pg';
import { openEngine } from './open-engine.js';
import { startPostgres } from './servers.fixture.js';

const postgres = startPostgres();
after(() => postgres.run('down'));

const bytes = (text: string | number): Buffer => Buffer.from(`${text}`);
const headOf = async (engine: RemoteStoreEngine) => `${(await engine.read({ keys: [], ranges: [] })).head}`;

async function open(t: TestContext, url: string, timeoutMs = 30_000): Promise<RemoteStoreEngine> {
  const engine = await openEngine({ url, timeoutMs });
  t.after(() => engine.close());
  return engine;
}

async function connect(t: TestContext): Promise<pg.Client> {
  const client = new pg.Client(postgres.url);
  await client.connect();
  t.after(() => client.end());
  return client;
}

test('a wrong password is an error that does not show it', async (t) => {
  const engine = await open(t, postgres.url.replace('open-sesame', 'hunter2'));
  await assert.rejects(headOf(engine), { message: 'PostgreSQL: password authentication failed for user "rfs"' });
});

test('a call that waits for a lock ends at its deadline, and the next one works', async (t) => {
  const url = `${postgres.url}?table=locked`;
  await (await open(t, url)).commit(undefined, bytes(1), []);
  const [engine, other] = [await open(t, url, 1000), await connect(t)];
  await other.query('BEGIN; LOCK locked');
  await assert.rejects(headOf(engine), /no response within 1000 ms|timeout/);
  await other.query('COMMIT');
  assert.equal(await headOf(engine), '1');
});

test('PgBouncer in session mode works, also when it hands a used connection to the next client', async () => {
  const url = `${postgres.run('pool')}?table=pooled`;
  for (let count = 0; count < 3; count++) {
    const engine = await openEngine({ url, timeoutMs: 30_000 });
    assert.ok(await engine.commit(count ? bytes(count) : undefined, bytes(count + 1), []));
    assert.equal(await headOf(engine), `${count + 1}`);
    await engine.close();
  }
});

test('commits survive SIGKILL, also on a server that is set not to wait for its disk', async (t) => {
  const url = `${postgres.url}?table=killed&options=-c%20synchronous_commit%3Doff`;
  const engine = await open(t, url);
  for (let count = 0; count < 20; count++) await engine.commit(count ? bytes(count) : undefined, bytes(count + 1), []);
  postgres.run('kill');
  await assert.rejects(headOf(engine), /^Error: PostgreSQL: /);
  postgres.run('up');
  assert.equal(await headOf(engine), '20');
});

test('a commit waits for a synchronous standby, also if the default is to wait only for the local disk', async (t) => {
  const engine = await open(t, `${postgres.url}?table=replicated&options=-c%20synchronous_commit%3Dlocal`);
  await engine.commit(undefined, bytes(1), []);
  const admin = await connect(t);
  const count = async (query: string): Promise<number> => (await admin.query(query)).rows.length;
  const setStandby = async (name: string): Promise<void> => {
    await admin.query(`ALTER SYSTEM SET synchronous_standby_names = '${name}'`);
    await admin.query('SELECT pg_reload_conf()');
  };
  await setStandby('absent');
  // The server's processes take the new setting one after another.
  let head = 1;
  let commit: Promise<unknown> | undefined;
  while ((await count("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'")) === 0) {
    assert.ok(head < 1000, 'no commit waits for the standby');
    commit ??= engine.commit(bytes(head), bytes(++head), []).then(() => (commit = undefined));
  }
  await setStandby('');
  await commit;
  assert.equal(await headOf(engine), `${head}`);
});

test('a standby is refused', async (t) => {
  postgres.run('kill');
  writeFileSync(join(postgres.directory, 'data/standby.signal'), '');
  postgres.run('up');
  await assert.rejects(headOf(await open(t, postgres.url)), /standby/);
});
