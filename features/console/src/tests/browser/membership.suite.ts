import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DaemonProcess, NamenodeProcess } from '@rfs/testing/cluster';
import type { BrowserTests } from './files.suite.js';
import type { BrowserTestHarness } from './harness.fixture.js';

/** The cluster's own directory, which goes with it. */
function directoryOf({ cluster }: BrowserTestHarness): string {
  return dirname(cluster.description.conf);
}

/** Options that let a daemon find the cluster, and those given. */
function options({ cluster }: BrowserTestHarness, settings: Readonly<Record<string, string>>): string[] {
  const words = Object.entries(settings).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
  return ['--conf', cluster.description.conf, ...words];
}

export const datanodeMembershipTests: BrowserTests = [
  [
    'a datanode is decommissioned, and its progress is shown until it can be stopped',
    async (harness) => {
      const { page } = harness;
      await harness.put('/about/moves', 'from one datanode to another');
      await harness.open('/datanodes');
      await page.getByText('3 datanodes').waitFor();
      const chosen = page.getByRole('row').filter({ has: page.getByRole('checkbox', { name: /^Select 127/ }) });
      const port = await chosen.first().getByRole('rowheader').locator('.muted').textContent();
      await chosen.first().getByRole('checkbox').check();
      await page.getByRole('button', { name: 'Decommission' }).click();
      const dialog = page.getByRole('dialog');
      await dialog.getByText('this would wait until other datanodes join').waitFor();
      await dialog.getByRole('button', { name: 'Decommission' }).click();
      const leaving = page.getByRole('row').filter({ hasText: port as string });
      await leaving.getByText(/block.* left to re-replicate/).waitFor();

      // The page is not touched from here on.
      const words = options(harness, {
        'dfs.datanode.data.dir': join(directoryOf(harness), 'datanode4'),
        'dfs.datanode.address': '127.0.0.1:0',
        'dfs.datanode.http.address': '127.0.0.1:0',
        'dfs.datanode.ipc.address': '127.0.0.1:0',
        'dfs.datanode.hostname': '127.0.0.1',
        'dfs.heartbeat.interval': '1',
      });
      harness.joined.push(new DaemonProcess('datanode', words));
      await page.getByText('4 datanodes').waitFor();
      await leaving.getByText('decommissioned').waitFor();
      await page.getByText('4 datanodes, 1 decommissioned').waitFor();
      assert.equal(await page.getByText('left to re-replicate').count(), 0);
    },
  ],
];

export const namenodeMembershipTests: BrowserTests = [
  [
    'a new namenode joins as the page explains, and the page shows it',
    async (harness) => {
      const { page } = harness;
      await page.getByText('Add a namenode').click();
      await page.getByText('It joins the group automatically').waitFor();
      const name = join(directoryOf(harness), 'namenode4');
      mkdirSync(name);
      copyFileSync(join(directoryOf(harness), 'cluster-secret'), join(name, 'cluster-secret'));
      const words = options(harness, {
        'dfs.ha.namenodes.rfs': 'namenode1,namenode2,namenode3,namenode4',
        'dfs.ha.namenode.id': 'namenode4',
        'dfs.namenode.rpc-address': '127.0.0.1:0',
        'dfs.namenode.http-address': '127.0.0.1:0',
        'dfs.namenode.name.dir': name,
      });
      harness.joined.push(new NamenodeProcess(words));
      const member = page.getByRole('article', { name: 'namenode4' });
      await member.getByText('standby (follower)').waitFor();
      await member.getByRole('button', { name: 'Make leader' }).waitFor();
    },
  ],
];
