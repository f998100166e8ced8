import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { killHard } from '@rfs/testing/cluster';
import { checkAccessibility } from './accessibility.fixture.js';
import { BrowserTestHarness } from './harness.fixture.js';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';

/** Waits until the card of a member shows these values, which are regular expressions. */
async function waitForCard(
  { page }: BrowserTestHarness,
  name: string,
  values: Readonly<Record<string, string>>,
): Promise<void> {
  const card = page.getByRole('article', { name });
  for (const [label, value] of Object.entries(values)) await card.getByText(new RegExp(`^${label}${value}$`)).waitFor();
}

test('the Namenodes page shows a dead member and a lost quorum, with unknown values as unknown', {
  skip,
}, async (t) => {
  const harness = await BrowserTestHarness.start(['--namenodes', '3', '--datanodes', '1', '--no-restart']);
  t.after(() => harness.stop());
  const { page, cluster } = harness;
  const leader = cluster.description.namenodes.find(({ state }) => state === 'active');
  const [survivor, follower] = cluster.description.namenodes.filter((each) => each !== leader);
  assert.ok(leader && survivor && follower);
  await harness.open(`http://${survivor.http}/namenodes`);
  await waitForCard(harness, follower.id, {
    Condition: 'healthy',
    'Raft term': '\\d+',
    Lag: '0 entries',
    Restarts: '0',
  });

  killHard(follower.pid);
  await page.getByText(`leader ${leader.id}, 1 unreachable`).waitFor();
  await waitForCard(harness, follower.id, {
    'Raft term': 'unknown',
    'Last verified': 'unknown',
    'Read rate': 'unknown',
  });
  await checkAccessibility(page);

  killHard(leader.pid);
  await page.getByText('no leader, 2 unreachable').waitFor();
  await waitForCard(harness, survivor.id, { 'Raft term': '\\d+', Lag: 'unknown' });
  assert.equal(await page.getByRole('article').getByRole('button').count(), 0);
  await page.getByRole('link', { name: 'Overview' }).click();
  await page.getByRole('link', { name: 'Namenodes 1 of 3 no leader' }).waitFor();
  assert.deepEqual(harness.complaints, []);
});

test('a single namenode counts its reads, and restricted metrics are shown only to administrators', {
  skip,
}, async (t) => {
  const harness = await BrowserTestHarness.start(['-D', 'hadoop.security.instrumentation.requires.admin=true']);
  t.after(() => harness.stop());
  const { page, cluster } = harness;
  await harness.names('/');
  await harness.open('/namenodes');
  const name = await page.getByRole('article').getByRole('heading').innerText();
  await waitForCard(harness, name, { Lag: '0 entries', 'Reads served': '[1-9]\\d*', 'Read rate': '[\\d.]+ ops/s' });

  // Values expire while requests hang.
  await page.route('**/api/v1/node?*', () => undefined);
  await waitForCard(harness, name, { Uptime: 'unknown', 'Read rate': 'unknown' });
  await page.unrouteAll();

  await page.goto(`${cluster.description.webhdfs}/namenodes?user.name=ann`);
  await page.getByText('Metrics are unavailable.').waitFor();
  await waitForCard(harness, name, { Condition: 'healthy', Restarts: 'unknown', 'Reads served': 'unknown' });
});
