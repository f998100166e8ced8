import { userInfo } from 'node:os';
import { chromiumPath } from '@rfs/testing/browser';
import { killHard, ProcessCluster } from '@rfs/testing/cluster';
import { chromium } from 'playwright-core';

/** Measures how soon an open page of the console reports that its namenode was killed. */
const TARGET_MS = 2000;

if (chromiumPath === undefined) throw new Error('Chromium is not installed: apt install chromium');
const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '3', '--no-restart');
const browser = await chromium.launch({ executablePath: chromiumPath });
try {
  const { http, pid } = cluster.description.namenodes[0]!;
  const page = await browser.newPage();
  await page.goto(`http://${http}/?user.name=${userInfo().username}`);
  await page.getByRole('heading', { name: /^There is no data yet/ }).waitFor();
  const startedMs = performance.now();
  killHard(pid);
  await page
    .getByText(/does not respond/)
    .first()
    .waitFor();
  const elapsedMs = Math.round(performance.now() - startedMs);
  process.stdout.write(`The page reported the failure after ${elapsedMs} ms. The target is ${TARGET_MS} ms.\n`);
} finally {
  await browser.close();
  await cluster.stop();
}
