import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { killHard } from '@rfs/testing/cluster';
import { checkAccessibility } from './accessibility.fixture.js';
import { BrowserTestHarness } from './harness.fixture.js';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';
const SETTINGS = ['max-entries=9', 'stabilization-window=1s'].flatMap((each) => [
  '-D',
  `rfs.federation.controller.${each}`,
]);

test('an operator follows advice, merges a directory, and learns that a nameservice is down', { skip }, async (t) => {
  const harness = await BrowserTestHarness.start(['--nameservices', '2', '--no-restart', ...SETTINGS]);
  t.after(() => harness.stop());
  const { page, cluster } = harness;
  const other = cluster.description.namenodes[1] ?? assert.fail('there is no ns2');
  for (const path of ['/logs/1/2/3/4', '/secret/1/2/3/4/5']) await harness.hdfs('PUT', path, 'MKDIRS');
  await harness.open('/namenodes');
  await page
    .getByRole('navigation', { name: 'Other nameservices' })
    .getByRole('link', { name: 'ns2', exact: true })
    .click();
  await page.getByRole('heading', { name: 'Namenodes of ns2' }).waitFor();
  await page.getByRole('link', { name: 'Federation' }).click();
  await page.getByRole('button', { name: 'Apply: Move /secret to ns2.' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Apply' }).click();
  await page.getByText(/^5 entries in/).waitFor();
  await checkAccessibility(page);

  const fetchAsOtherUser = (path: string) => fetch(`http://${other.http}/api/v1/${path}user.name=ann`);
  await harness.hdfs('PUT', '/secret', 'SETPERMISSION&permission=700');
  assert.doesNotMatch(await (await fetchAsOtherUser('federation?')).text(), /secret/);
  assert.equal((await fetchAsOtherUser('federation/owners?path=/secret/1&')).status, 403);

  await harness.open('/files/secret');
  await page.getByRole('button', { name: 'Details' }).click();
  await page.getByRole('complementary', { name: 'Details' }).getByRole('link', { name: 'ns2' }).click();
  await page.getByRole('button', { name: 'Move /secret', exact: true }).click();
  await page.getByLabel('Destination').selectOption('merge');
  await page.getByRole('dialog').getByRole('button', { name: 'Move' }).click();
  await page.getByRole('button', { name: 'Move /secret', exact: true }).waitFor({ state: 'detached' });

  killHard(other.pid);
  await harness.open('/');
  await page.getByRole('heading', { name: 'No leader responds in ns2. The files there are unavailable.' }).waitFor();
  assert.deepEqual(harness.complaints, []);
});
