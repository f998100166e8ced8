import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { type Logger, silentLogger } from '@rfs/base/log';
import { createOsGroupLookup } from './os-groups.js';

function setUp() {
  const noted: string[] = [];
  const logger: Logger = { ...silentLogger, debug: (message) => noted.push(message) };
  return { noted, logger };
}

function script(t: TestContext, text: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-groups-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'id');
  writeFileSync(path, `#!/bin/sh\n${text}\n`);
  chmodSync(path, 0o755);
  return path;
}

const request = (lookup: ReturnType<typeof createOsGroupLookup>, user: string): Promise<readonly string[]> =>
  new Promise((resolve, reject) => lookup(user, (groups) => (isFailure(groups) ? reject(groups) : resolve(groups))));

test('the groups are those of the operating system, with the primary group first', async () => {
  const { noted, logger } = setUp();
  const { username } = userInfo();
  const expected = execFileSync('id', ['-Gn', username], { encoding: 'utf8' }).trim().split(' ');
  assert.deepEqual(await request(createOsGroupLookup({ logger }), username), expected);
  assert.deepEqual(noted, []);
});

test('an unknown user has no groups, and a user name is never passed as a command-line option', async () => {
  const { noted, logger } = setUp();
  const lookup = createOsGroupLookup({ logger });
  assert.deepEqual(await request(lookup, 'no-such-user-here'), []);
  assert.deepEqual(noted, ['no groups found']);
  for (const user of ['', '--version', '-u', 'a\0b']) assert.deepEqual(await request(lookup, user), []);
  assert.equal(noted.length, 1);
});

test('a look-up that hangs is not taken for a user without groups', async (t) => {
  const { noted, logger } = setUp();
  assert.deepEqual(await request(createOsGroupLookup({ logger, command: script(t, 'exit 1') }), 'eve'), []);
  assert.deepEqual(await request(createOsGroupLookup({ logger, command: '/no/such/program' }), 'eve'), []);
  assert.equal(noted.length, 2);
  const hanging = createOsGroupLookup({ logger, command: script(t, 'exec sleep 60'), timeoutMs: 20 });
  await assert.rejects(request(hanging, 'eve'), { code: 'IOException' });
});

test('nobody gets a group by a space in a name, or by a name that is the uid of another user', async (t) => {
  const { logger } = setUp();
  const command = script(t, 'echo "uid=7($2) gid=2(staff) groups=3(not supergroup),2(staff),4,5(a (b)) context=c:s0"');
  for (const user of ['eve', '1001']) {
    assert.deepEqual(await request(createOsGroupLookup({ logger, command }), user), [
      'staff',
      'not supergroup',
      '4',
      'a (b)',
    ]);
  }
  for (const user of ['0', '+0', ' 0']) assert.deepEqual(await request(createOsGroupLookup({ logger }), user), []);
});
