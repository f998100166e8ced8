// node site.mjs CHROMIUM SITE: asks the search of the documentation's site, and looks at its diagrams on a phone.
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

/** Searches of an HDFS user and of a new operator. One of the first three results must be on this page below /docs. */
const QUESTIONS = {
  'migrate from HDFS': 'migrate/from-hdfs',
  'rollback to HDFS': 'migrate/rollback',
  'change replication factor': 'use/shell',
  'create snapshot': 'use/shell',
  distcp: 'use/shell',
  'hardware requirements': 'start/hardware',
  install: 'start/three-machines',
  pyarrow: 'use/python',
  'Hive metastore': 'use/hive-and-trino',
  Trino: 'use/hive-and-trino',
  'report a bug': 'recover/troubleshooting',
  'decommission datanode': 'operate/datanodes',
  'namenode high availability': 'operate/namenodes',
  'rolling upgrade': 'operate/upgrade',
  'missing blocks': 'recover/troubleshooting',
  'rack awareness': 'data/placement',
  'set quota': 'secure/users',
  'Kerberos keytab': 'secure/kerberos',
  'recover deleted files': 'data/deletion',
  'FUSE mount': 'use/mount',
  'Which ports do I open in the firewall?': 'operate/networking',
  'How do I replace a failed disk?': 'operate/disks',
  'Why does safe mode stay on?': 'recover/troubleshooting',
  'Where are the logs?': 'operate/monitoring',
  'Connection refused': 'recover/troubleshooting',
  'What is dfs.replication?': 'reference/configuration',
};

const [executablePath, site] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath });
try {
  const page = await browser.newPage();
  const complaints = [];
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
  page.on('request', (request) => request.url().startsWith(site) || complaints.push(`asked ${request.url()}`));

  // The search box would begin with the last question, and show its results for a moment.
  await page.addInitScript(() => sessionStorage.clear());
  for (const [question, answer] of Object.entries(QUESTIONS)) {
    await page.goto(site, { waitUntil: 'networkidle' });
    await page.getByRole('button', { name: 'Search' }).click();
    await page.getByRole('searchbox').fill(question);
    // The excerpts have links too, which cannot be clicked.
    const results = page.getByRole('listbox').locator('a.result');
    await results.first().waitFor();
    const first = (await results.evaluateAll((links) => links.map((link) => link.href))).slice(0, 3);
    const rank = first.findIndex((url) => url.startsWith(`${site}/docs/${answer}.html`));
    assert.notEqual(rank, -1, `"${question}" finds ${first.join(', ')}`);
    await results.nth(rank).click();
    await page.locator(`[id="${new URL(first[rank]).hash.slice(1)}"]`).waitFor();
    console.log(`ok result ${rank + 1} for "${question}" leads to ${answer}`);
  }

  await page.setViewportSize({ width: 390, height: 800 });
  for (const colorScheme of ['light', 'dark']) {
    await page.emulateMedia({ colorScheme });
    await page.goto(`${site}/docs/contributing/requests.html`, { waitUntil: 'networkidle' });
    const shown = await page
      .locator('.diagram img:visible')
      .evaluateAll((pictures) => pictures.filter((each) => each.naturalWidth > 0).map((each) => each.className));
    assert.deepEqual(shown, [colorScheme, colorScheme, colorScheme]);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'the page is too wide');
    console.log(`ok a narrow page shows its diagrams in the ${colorScheme} theme`);
  }

  assert.deepEqual(complaints, []);
  console.log('ok the browser has reported no error, and asked no other host');
} finally {
  await browser.close();
}
