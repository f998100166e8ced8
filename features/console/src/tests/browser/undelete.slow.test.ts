import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { lookForBarriers } from './barriers.fixture.js';
import { Stage } from './stage.fixture.js';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';

test('the console shows what was deleted and by whom, and undeletes it under another name', { skip }, async (t) => {
  const stage = await Stage.start([
    '--datanodes',
    '1',
    '-D',
    'rfs.delete.retention=1d',
    '-D',
    'rfs.delete.retention.min-free=0',
  ]);
  t.after(() => stage.stop());
  const { page } = stage;
  await stage.put('/sales/2026/part-0', 'x'.repeat(50_000));
  await stage.hdfs('DELETE', '/sales/2026', 'DELETE&recursive=true');
  await stage.put('/sales/2026/part-1', 'new');
  await stage.open('/');
  await page.getByText(/ retained for undelete$/).waitFor();
  await stage.open('/files/sales');
  await page.getByRole('button', { name: 'Details' }).click();
  await page.getByText(/^Deleted by /).waitFor();
  await lookForBarriers(page);
  await page.getByRole('button', { name: 'Undelete 2026' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Undelete' }).click();
  await dialog.getByText('it exists').waitFor();
  await dialog.getByLabel('Name').fill('old');
  await dialog.getByRole('button', { name: 'Undelete' }).click();
  await page.getByText('0 to undelete').waitFor();
  assert.equal((await stage.read('/sales/old/part-0')).length, 50_000);
});
