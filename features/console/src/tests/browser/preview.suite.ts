import assert from 'node:assert/strict';
import { checkAccessibility } from './accessibility.fixture.js';
import type { BrowserTests } from './files.suite.js';
import { SMALL_PARQUET } from './parquet.fixture.js';

/** One red pixel. */
const PICTURE = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC';

export const filePreviewTests: BrowserTests = [
  [
    'text is shown, and followed as it grows',
    async (harness) => {
      const { page } = harness;
      await harness.put('/see/app.log', 'first line\n');
      await harness.open('/files/see/app.log');
      await page.getByText('first line').waitFor();
      // A response without bytes is no reason to stop.
      const nothingNew = page.waitForResponse(
        (answer) => answer.url().includes('op=OPEN') && answer.headers()['content-length'] === '0',
      );
      await page.getByRole('button', { name: 'Follow' }).click();
      await nothingNew;
      await harness.hdfs('POST', '/see/app.log', 'APPEND', new TextEncoder().encode('second line\n'));
      await page.getByText('second line').waitFor();
    },
  ],
  [
    'images, JSON, tables and binary files each have their own preview',
    async (harness) => {
      const { page } = harness;
      await harness.put('/see/dot.png', Buffer.from(PICTURE, 'base64'));
      await harness.open('/files/see/dot.png');
      const picture = page.getByRole('img', { name: 'dot.png' });
      await picture.waitFor();
      assert.equal(await picture.evaluate((image) => (image as HTMLImageElement).naturalWidth), 1);

      // With the console's origin, a script in the picture would run as the console when it is opened in a tab.
      await harness.put('/see/chart.svg', '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>');
      await harness.open('/files/see/chart.svg');
      assert.match((await page.getByRole('img', { name: 'chart.svg' }).getAttribute('src')) ?? '', /^data:image.svg/);

      await harness.put('/see/one.json', '{"name":"orders","days":[1,2]}');
      await harness.open('/files/see/one.json');
      await page.getByText('"name": "orders",').waitFor();

      await harness.put('/see/rows.csv', 'id;city\n1;"Lyon; Rhône"\n');
      await harness.open('/files/see/rows.csv');
      await page.getByRole('cell', { name: 'Lyon; Rhône' }).waitFor();

      await harness.put('/see/core', new Uint8Array([0, 1, 2, 65, 66]));
      await harness.open('/files/see/core');
      await page.getByText('00 01 02 41 42').waitFor();
    },
  ],
  [
    'a Parquet file shows its rows, columns, statistics and row groups',
    async (harness) => {
      const { page } = harness;
      await harness.put('/see/orders.parquet', Buffer.from(SMALL_PARQUET, 'base64'));
      await harness.open('/files/see/orders.parquet');
      await page.getByText('4 rows in 2 row groups').waitFor();
      await page.getByRole('region', { name: 'Rows' }).getByRole('cell', { name: 'Porto' }).first().waitFor();
      const columns = page.getByRole('region', { name: 'Columns' });
      await columns.getByRole('row', { name: /^city string\? 1 Berlin Porto/ }).waitFor();
      await checkAccessibility(harness.page);
    },
  ],
  [
    "a file's blocks are drawn on their datanodes",
    async (harness) => {
      const { page } = harness;
      await harness.open('/files/see/app.log');
      await page.getByRole('button', { name: 'Blocks' }).click();
      await page.getByText('1 block on 3 datanodes in 1 rack. Fully replicated.').waitFor();
      assert.equal(await page.getByRole('img', { name: /^on / }).count(), 3);
      await checkAccessibility(harness.page);
    },
  ],
];
