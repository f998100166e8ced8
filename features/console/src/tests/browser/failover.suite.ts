import { killHard, resumeProcess, suspendProcess, until } from '@rfs/testing/cluster';
import type { BrowserTests } from './files.suite.js';

export const failoverBrowserTests: BrowserTests = [
  [
    'the page stops reporting a healthy cluster when no namenode responds',
    async (harness) => {
      const { page, cluster } = harness;
      const namenodes = cluster.now().namenodes.map(({ pid }) => pid as number);
      await harness.open('/');
      await page.getByRole('heading', { name: /^All / }).waitFor();
      try {
        for (const pid of namenodes) suspendProcess(pid);
        await page.getByRole('heading', { name: /^No namenode responds/ }).waitFor();
        await page.getByText(/The data below is from/).waitFor();
      } finally {
        for (const pid of namenodes) resumeProcess(pid);
      }
      await page.getByRole('heading', { name: /^All / }).waitFor();
      harness.complaints.length = 0;
    },
  ],
  [
    'the page reports the loss of its namenode and fails over to another',
    async (harness) => {
      const { page, cluster } = harness;
      const own = cluster.now().namenodes.find(({ http }) => http === new URL(page.url()).host);
      await harness.open('/');
      await until('the code of all pages is there', () =>
        page.evaluate(() => performance.getEntriesByType('resource').some(({ name }) => name.includes('/parquet-'))),
      );
      await page.getByRole('heading', { name: 'All data is safe.' }).waitFor();
      // While rfs up is paused, it cannot restart the namenode before the page has noticed the failure.
      const supervisor = cluster.pids[0] as number;
      suspendProcess(supervisor);
      try {
        killHard(own?.pid as number);
        await page.getByText(/does not respond/).waitFor();
        await page.getByText(/This page now uses/).waitFor();
      } finally {
        resumeProcess(supervisor);
      }
      // The code of the other pages is already there, since its namenode cannot send it any more.
      await page.route('**/assets/**', (route) => route.abort());
      for (const name of ['Space', 'Namenodes', 'Datanodes', 'Problems', 'Timeline', 'Administration']) {
        await page.getByRole('link', { name, exact: true }).click();
        await page.locator('#main h1').waitFor();
      }
      await page.unroute('**/assets/**');
      await page.getByRole('link', { name: 'Files', exact: true }).click();
      await page.getByRole('link', { name: 'about' }).waitFor();
      await page.getByText(/is responding again/).waitFor();
      // The browser itself tells of each request that failed.
      harness.complaints.length = 0;
    },
  ],
  [
    'removing the namenode that serves the page redirects to another namenode',
    async ({ page, cluster, complaints }) => {
      const { host } = new URL(page.url());
      await page.getByRole('link', { name: 'Namenodes', exact: true }).click();
      const name = cluster.now().namenodes.find(({ http }) => http === host)?.id as string;
      const own = page.getByRole('article', { name });
      // The previous test has killed this namenode once.
      await own.getByText(/^Restarts1$/).waitFor();
      await own.getByRole('button', { name: 'Remove' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click();
      await page.waitForURL((url) => url.host !== host && url.pathname === '/namenodes');
      await page.getByText('active (leader)').waitFor();
      await own.waitFor({ state: 'detached' });
      // Until then the others refuse what the old page asks.
      complaints.length = 0;
    },
  ],
];
