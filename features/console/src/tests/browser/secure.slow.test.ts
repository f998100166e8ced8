import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { chromiumPath } from '@rfs/testing/browser';
import { ProcessCluster, runRfs, until, WAIT_TIMEOUT_MS } from '@rfs/testing/cluster';
import { chromium } from 'playwright-core';

const skip = chromiumPath === undefined && 'no Chromium: apt install chromium';

test('a user logs in to a secure cluster, and a stopped replacement keeps the old file', { skip }, async (t) => {
  const cluster = await ProcessCluster.start('--secure', '--datanodes', '1');
  t.after(() => cluster.stop());
  const { conf, webhdfs, tls = assert.fail('the cluster is insecure') } = cluster.description;
  const rfs = async (...words: string[]): Promise<string> => {
    const { code, out, err } = await runRfs(words, { HADOOP_CONF_DIR: conf, RFS_TLS_DIRECTORY: tls.directory });
    assert.equal(code, 0, err);
    return out.trim();
  };
  const tokenFile = join(dirname(conf), 'ann');
  await rfs('token', 'create', 'ann', '--out', tokenFile);
  await rfs('fs', '-mkdir', '/ann');
  await rfs('fs', '-chown', 'ann', '/ann');
  const names = async (): Promise<string[]> => (await rfs('fs', '-ls', '-C', '/ann')).split('\n');

  const browser = await chromium.launch({ executablePath: chromiumPath as string });
  t.after(() => browser.close());
  // The cluster has its own certificate authority.
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  page.setDefaultTimeout(WAIT_TIMEOUT_MS);
  await page.goto(`${webhdfs}/files/ann`);
  await page.getByLabel('Token').fill(await rfs('token', 'show', '--url', tokenFile));
  await page.getByRole('button', { name: 'Log in with the token' }).click();
  const upload = (buffer: Buffer): Promise<void> =>
    page.getByLabel('Files to upload').setInputFiles({ name: 'data', mimeType: '', buffer });
  await upload(Buffer.from('old'));
  await page.getByText('1 transfer done').waitFor();

  const network = await page.context().newCDPSession(page);
  await network.send('Network.enable');
  const slow = { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 100_000 };
  await network.send('Network.emulateNetworkConditions', slow);
  await upload(Buffer.alloc(20_000_000));
  await page.getByRole('button', { name: 'Replace' }).click();
  await until('the upload has begun', async () => (await names()).length === 2);
  await page.getByRole('button', { name: 'Stop' }).click();
  await page.getByText('1 transfer done, 1 stopped').waitFor();
  await network.send('Network.emulateNetworkConditions', { ...slow, uploadThroughput: -1 });
  await until('no fragment is left', async () => (await names()).length === 1);
  assert.equal(await rfs('fs', '-cat', '/ann/data'), 'old');
});
