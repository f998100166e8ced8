import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { chromiumPath } from '@rfs/testing/browser';
import { type Browser, chromium } from 'playwright-core';
import { startMockConsoleServer } from './mock-server.js';
import { CONSOLE_PAGES } from './pages.js';

/**
 * Takes pictures of the console with a mock cluster, the same ones each time:
 *
 *     npm run pictures                     those of the documentation, into docs/pictures
 *     npm run pictures -- all DIRECTORY       every page in both themes, wide and narrow, with 0, 3 and 300 datanodes, to
 *                                          look at after a change
 */
const NOW_MS = Date.UTC(2026, 11, 20, 4, 26);
const QUALITY = 88;
const SIZES = {
  documentation: { width: 1280, height: 960 },
  wide: { width: 1280, height: 800 },
  narrow: { width: 390, height: 780 },
} as const;
/** What the pictures show as the namenode's address. */
const ADDRESS = 'http://namenode1:9870';
const THEMES = ['light', 'dark'] as const;

interface Picture {
  readonly path: string;
  readonly file: string;
  readonly size: keyof typeof SIZES;
  readonly theme: (typeof THEMES)[number];
}

async function take(browser: Browser, { path, file, size, theme }: Picture): Promise<void> {
  const context = await browser.newContext({ viewport: SIZES[size], colorScheme: theme, timezoneId: 'UTC' });
  const page = await context.newPage();
  await page.clock.setFixedTime(NOW_MS);
  await page.goto(`${ADDRESS}${path}?user.name=alice`);
  await page.locator('#main h1').waitFor();
  await page.waitForLoadState('load');
  // Waits for the requests that follow the page load. Everything is drawn two frames after the last response.
  await page.evaluate(async () => {
    const frame = () => new Promise((resolve) => requestAnimationFrame(resolve));
    for (let count = 0; count < 30; count++) await frame();
  });
  const devtools = await context.newCDPSession(page);
  const { data } = await devtools.send('Page.captureScreenshot', { format: 'webp', quality: QUALITY });
  writeFileSync(file, Buffer.from(data, 'base64'));
  await context.close();
}

/** Opens a browser that reaches a mock cluster at {@link ADDRESS}. */
async function show(datanodes: number, capture: (browser: Browser) => Promise<void>): Promise<void> {
  if (chromiumPath === undefined) throw new Error('There is no Chromium here (apt install chromium).');
  const cluster = await startMockConsoleServer(datanodes, NOW_MS);
  const rule = `MAP ${new URL(ADDRESS).host} ${new URL(cluster.url).host}`;
  const browser = await chromium.launch({ executablePath: chromiumPath, args: [`--host-resolver-rules=${rule}`] });
  await capture(browser);
  await browser.close();
  await cluster.stop();
}

async function takeAll(browser: Browser, directory: string, datanodes: number): Promise<void> {
  for (const [name, path] of Object.entries(CONSOLE_PAGES)) {
    for (const size of ['wide', 'narrow'] as const) {
      for (const theme of THEMES) {
        await take(browser, { path, file: join(directory, `${name}-${datanodes}-${size}-${theme}.webp`), size, theme });
      }
    }
  }
}

const [what, directory = 'docs/pictures'] = process.argv.slice(2);
mkdirSync(directory, { recursive: true });
if (what === 'all') {
  for (const datanodes of [0, 3, 300]) await show(datanodes, (browser) => takeAll(browser, directory, datanodes));
} else {
  await show(300, async (browser) => {
    for (const theme of THEMES) {
      await take(browser, { path: '/', file: join(directory, `console-${theme}.webp`), size: 'documentation', theme });
    }
  });
}
