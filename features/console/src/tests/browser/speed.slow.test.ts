import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { after, before, type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { chromiumPath } from '@rfs/testing/browser';
import { type Browser, type CDPSession, chromium, type Page } from 'playwright-core';
import { MOCK_HUGE_DIRECTORY } from '../screenshots/directories.js';
import { type MockConsoleServer, startMockConsoleServer } from '../screenshots/mock-server.js';

/**
 * How long a reader waits, which the tests print, and how much of that the page itself is to blame for. Only the latter
 * has limits here: it is about the same on a busy machine.
 */
const NOW_MS = Date.UTC(2026, 11, 20, 4, 26);
/** A slow laptop takes so many times as long. */
const SLOWER = 4;
const TRIES = 3;
const FIRST_VIEW_MS = 1000;
const FIRST_ROWS_MS = 300;
const FIRST_VIEW_BYTES = 100_000;
const WEB = fileURLToPath(new URL('../../web', import.meta.url));

interface Laptop {
  readonly page: Page;
  readonly devtools: CDPSession;
}

/** Runs in the page. Resolves with the clock of the page when the first element that fits the selector is drawn. */
function drawn(selector: string): Promise<number> {
  return new Promise((resolve) => {
    const poll = () => {
      if (document.querySelector(selector) === null) return;
      changes.disconnect();
      requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
    };
    const changes = new MutationObserver(poll);
    changes.observe(document, { childList: true, subtree: true });
  });
}

/** The time that the page has worked since it was opened, in ms. */
async function worked({ devtools }: Laptop): Promise<number> {
  const { metrics } = await devtools.send('Performance.getMetrics');
  return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
}

interface Wait {
  readonly waitedMs: number;
  readonly workedMs: number;
}

/** Tells the shortest of several waits: the others were longer because of what else ran on this machine. */
async function shortest(context: TestContext, what: string, wait: () => Promise<Wait>): Promise<Wait> {
  const waits: Wait[] = [];
  for (let tries = 0; tries < TRIES; tries++) waits.push(await wait());
  const found = {
    waitedMs: Math.min(...waits.map(({ waitedMs }) => waitedMs)),
    workedMs: Math.min(...waits.map(({ workedMs }) => workedMs)),
  };
  context.diagnostic(
    `${what}: after ${Math.round(found.waitedMs)} ms, of which the page worked ${Math.round(found.workedMs)} ms`,
  );
  return found;
}

if (chromiumPath === undefined) {
  test('the speed of the console', { skip: 'no Chromium: apt install chromium' });
} else {
  let browser: Browser;
  let cluster: MockConsoleServer;
  before(async () => {
    browser = await chromium.launch({ executablePath: chromiumPath as string });
    cluster = await startMockConsoleServer(300, NOW_MS);
  });
  after(async () => {
    await browser.close();
    await cluster.stop();
  });

  const open = async (): Promise<Laptop> => {
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
    const page = await context.newPage();
    const devtools = await context.newCDPSession(page);
    await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
    return { page, devtools };
  };

  test('the first view is small, and usable within a second on a slow laptop', async (context) => {
    let files: readonly string[] = [];
    const { workedMs } = await shortest(context, `the first view, ${SLOWER} times slower`, async () => {
      const laptop = await open();
      const { page, devtools } = laptop;
      await devtools.send('Emulation.setCPUThrottlingRate', { rate: SLOWER });
      await page.addInitScript(`globalThis.firstView = (${drawn})('#main h1')`);
      await page.goto(cluster.url, { waitUntil: 'commit' });
      const waitedMs = Number(await page.evaluate('firstView'));
      const wait = { waitedMs, workedMs: await worked(laptop) };
      files = await page.evaluate((untilMs) => {
        const found = performance.getEntriesByType('resource').filter(({ startTime }) => startTime < untilMs);
        return found.map(({ name }) => new URL(name).pathname).filter((path) => path.startsWith('/assets/'));
      }, waitedMs);
      await page.context().close();
      return wait;
    });
    assert.ok(workedMs < FIRST_VIEW_MS, `the page worked ${workedMs} ms`);
    const bytes = files.reduce((sum, path) => sum + statSync(`${WEB}${path}.br`).size, 0);
    assert.ok(files.length >= 2 && bytes < FIRST_VIEW_BYTES, `${bytes} bytes in ${files.length} files`);
  });

  test('a directory of 100,000 files shows its first rows at once', async (context) => {
    const { workedMs } = await shortest(context, 'the first rows of 100,000', async () => {
      const laptop = await open();
      const { page } = laptop;
      await page.goto(`${cluster.url}/files/tmp`);
      const link = page.getByRole('link', { name: 'spark' });
      await link.waitFor();
      const beforeMs = await worked(laptop);
      const startMs = await page.evaluate(() => performance.now());
      const rows = page.evaluate<number>(`(${drawn})('.grid a[href^="/files${MOCK_HUGE_DIRECTORY}/"]')`);
      await link.evaluate((element: HTMLElement) => element.click());
      const wait = { waitedMs: (await rows) - startMs, workedMs: (await worked(laptop)) - beforeMs };
      await page.context().close();
      return wait;
    });
    assert.ok(workedMs < FIRST_ROWS_MS, `the page worked ${workedMs} ms`);
  });

  test('all of 100,000 files are sorted and filtered', async () => {
    const { page } = await open();
    await page.goto(`${cluster.url}/files${MOCK_HUGE_DIRECTORY}`);
    await page.getByText('100,000 entries').waitFor();
    await page.getByRole('button', { name: 'Name' }).click();
    await page.getByRole('link', { name: /^part-99999-/ }).waitFor();
    await page.getByRole('searchbox').fill('part-5000*');
    await page.getByText('10 of 100,000 entries').waitFor();
    await page.context().close();
  });
}
