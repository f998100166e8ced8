import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { checkAccessibility } from './accessibility.fixture.js';
import { BrowserTestHarness } from './harness.fixture.js';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';

test('the console shows the age of the last backup', { skip }, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-backups-'));
  const harness = await BrowserTestHarness.start(['--no-flight', '-D', `rfs.backup.dir=${directory}`]);
  t.after(async () => {
    await harness.stop();
    rmSync(directory, { recursive: true });
  });
  const { page } = harness;
  await harness.open('/');
  await page.getByText(`ago, in ${directory}`).waitFor();
  await checkAccessibility(page);
  assert.deepEqual(harness.complaints, []);
});
