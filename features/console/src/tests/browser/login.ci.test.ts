import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { chromium } from 'playwright-core';
import { startMockConsoleServer } from '../screenshots/mock-server.js';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';

test('a login stays on the namenode, even at a path that looks like another site', { skip }, async (t) => {
  const browser = await chromium.launch({ executablePath: chromiumPath as string });
  t.after(() => browser.close());
  const cluster = await startMockConsoleServer(0, 0);
  t.after(() => cluster.stop());
  const page = await browser.newPage();
  await page.route('**/api/v1/**', (route) => route.fulfill({ status: 401, json: {} }));
  await page.route('**/auth/*', (route) => route.fulfill({ json: { kerberos: false } }));
  await page.goto(`${cluster.url}//other.example/login`);
  await page.locator('input[type=password]').fill('token');
  const navigation = page.waitForRequest((request) => request.isNavigationRequest());
  await page.getByRole('button', { name: 'Log in with the token' }).click();
  assert.equal(new URL((await navigation).url()).origin, cluster.url);
});
