import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { type Browser, chromium } from 'playwright-core';
import { startMockConsoleServer } from '../screenshots/mock-server.js';
import { CONSOLE_PAGES } from '../screenshots/pages.js';

const NOW_MS = Date.UTC(2026, 11, 20, 4, 26);
const SMALL_PHONE = { width: 360, height: 640 };

if (chromiumPath === undefined) {
  test('every page fits a phone', { skip: 'no Chromium: apt install chromium' });
} else {
  let browser: Browser;
  before(async () => {
    browser = await chromium.launch({ executablePath: chromiumPath as string });
  });
  after(() => browser.close());

  for (const datanodes of [0, 300]) {
    test(`with ${datanodes} datanodes every page fits a phone`, async (context) => {
      const cluster = await startMockConsoleServer(datanodes, NOW_MS);
      context.after(() => cluster.stop());
      const page = await browser.newPage({ viewport: SMALL_PHONE });
      const failures: string[] = [];
      page.on('pageerror', (error) => failures.push(String(error)));
      for (const path of Object.values(CONSOLE_PAGES)) {
        await page.goto(cluster.url + path, { waitUntil: 'load' });
        await page.locator('#main h1').waitFor();
        const wider = await page.evaluate(() => {
          const main = document.getElementById('main') as HTMLElement;
          return main.scrollWidth - main.clientWidth;
        });
        assert.equal(wider, 0, `${path} is wider than the phone`);
      }
      assert.deepEqual(failures, []);
      await page.close();
    });
  }
}
