import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { lookForBarriers } from './barriers.fixture.js';
import { Stage } from './stage.fixture.js';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';

test('the console shows the age of the last backup', { skip }, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-backups-'));
  const stage = await Stage.start(['--no-flight', '-D', `rfs.backup.dir=${directory}`]);
  t.after(async () => {
    await stage.stop();
    rmSync(directory, { recursive: true });
  });
  const { page } = stage;
  await stage.open('/');
  await page.getByText(`ago, in ${directory}`).waitFor();
  await lookForBarriers(page);
  assert.deepEqual(stage.complaints, []);
});
