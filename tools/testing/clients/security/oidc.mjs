// oidc.mjs DESCRIPTION RFS BOB_TOKEN DIRECTORY: Chromium logs in to the console and confirms `rfs login`.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { chromium } from 'playwright-core';

const [description, rfs, bobToken, directory] = process.argv.slice(2);
const { namenodes } = JSON.parse(description);
const first = namenodes.find(({ state }) => state === 'standby');
const web = `https://${first.http}`;
const executablePath = execFileSync('which', [process.env.CHROMIUM ?? 'chromium'], { encoding: 'utf8' }).trim();
const browser = await chromium.launch({ executablePath });

async function newPage() {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1100, height: 640 } });
  // The provider's pages want a font from the internet.
  await context.route(/fonts\.googleapis/, (route) => route.abort());
  context.on('console', (message) => /Content Security|CORS/.test(message.text()) && console.error(message.text()));
  return context.newPage();
}

async function atProvider(page, user) {
  await page.fill('[name=login]', user);
  await page.fill('[name=password]', 'any');
  await page.getByRole('button', { name: 'Sign-in' }).click();
  await page.getByRole('button', { name: 'Continue' }).click();
}

async function logIn(user, path) {
  const page = await newPage();
  await page.goto(web + path);
  await page.getByRole('button', { name: 'Log in at' }).waitFor();
  await page.screenshot({ path: `${directory}/login.png` });
  await page.getByRole('button', { name: 'Log in at' }).click();
  await atProvider(page, user);
  return page;
}

const me = (page) => page.evaluate(async () => (await fetch('/api/v1/me')).json());

const page = await logIn('alice', '/files/team');
await page.getByText('plan.txt').waitFor();
const { user, groups, superuser } = await me(page);
assert.deepEqual([user, groups, superuser], ['alice', ['analysts'], false]);
await page.setInputFiles('input[type=file]', {
  name: 'new.txt',
  mimeType: 'text/plain',
  buffer: Buffer.from('from a browser'),
});
await page.getByRole('link', { name: 'new.txt' }).click();
await page.getByText('from a browser').waitFor();
await page.screenshot({ path: `${directory}/file.png` });
await page.goto(`${web}/datanodes`);
await page.getByText('127.0.0.').nth(1).waitFor();
console.log('ok the console logs in with OIDC, and writes and reads with the groups of the provider');

const root = await logIn(userInfo().username, '/');
await root.getByText('is a superuser').waitFor();
await root.screenshot({ path: `${directory}/refused.png` });
await root.getByLabel('paste a token').fill(bobToken);
await root.getByRole('button', { name: 'Log in with the token' }).click();
await root.getByRole('button', { name: 'bob' }).click();
await root.getByRole('dialog').getByRole('button', { name: 'Log out' }).click();
await root.getByText('Log in to rfs').waitFor();
console.log('ok a superuser of the provider is refused; a pasted token logs in, and out');

const login = spawn(rfs, ['login', '--out', `${directory}/alice.token`], { stdio: ['ignore', 'ignore', 'pipe'] });
const [said] = await once(login.stderr, 'data');
login.stderr.pipe(process.stderr);
const ended = once(login, 'exit');
const device = await newPage();
await device.goto(/Open (\S+)/.exec(said)?.[1] ?? assert.fail(String(said)));
await device.getByRole('button', { name: 'Continue' }).click();
await atProvider(device, 'alice');
assert.deepEqual(await ended, [0, null]);
console.log('ok rfs login');

// A JWT, as a program of the user would get it.
const issuer = new URL(device.url()).origin;
const post = async (path, form) =>
  (await fetch(issuer + path, { method: 'POST', body: new URLSearchParams({ client_id: 'cli', ...form }) })).json();
const { device_code, verification_uri_complete } = await post('/device/auth', { scope: 'openid profile' });
const another = await newPage();
await another.goto(verification_uri_complete);
await another.getByRole('button', { name: 'Continue' }).click();
await atProvider(another, 'alice');
await another.getByText('Sign-in Success').waitFor();
const { id_token } = await post('/token', { grant_type: 'urn:ietf:params:oauth:grant-type:device_code', device_code });
writeFileSync(`${directory}/jwt`, id_token);

process.kill(first.pid, 'SIGSTOP');
try {
  await page.getByText('This page now uses').waitFor();
  await page.getByRole('link', { name: 'Files' }).click();
  await page.getByRole('link', { name: 'team' }).click();
  await page.getByRole('link', { name: 'new.txt' }).click();
  await page.getByText('from a browser').waitFor();
} finally {
  process.kill(first.pid, 'SIGCONT');
}
console.log('ok the login is valid at the next namenode');
await browser.close();
