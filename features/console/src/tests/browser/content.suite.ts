import assert from 'node:assert/strict';
import { lookForBarriers } from './barriers.fixture.js';
import type { BrowserTests } from './files.suite.js';
import { SMALL_PARQUET } from './parquet.fixture.js';

/** One red pixel. */
const PICTURE = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC';

export const contentTests: BrowserTests = [
  [
    'text is shown, and followed as it grows',
    async (stage) => {
      const { page } = stage;
      await stage.put('/see/app.log', 'first line\n');
      await stage.open('/files/see/app.log');
      await page.getByText('first line').waitFor();
      // A response without bytes is no reason to stop.
      const nothingNew = page.waitForResponse(
        (answer) => answer.url().includes('op=OPEN') && answer.headers()['content-length'] === '0',
      );
      await page.getByRole('button', { name: 'Follow' }).click();
      await nothingNew;
      await stage.hdfs('POST', '/see/app.log', 'APPEND', new TextEncoder().encode('second line\n'));
      await page.getByText('second line').waitFor();
    },
  ],
  [
    'pictures, JSON, tables and bytes are shown as what they are',
    async (stage) => {
      const { page } = stage;
      await stage.put('/see/dot.png', Buffer.from(PICTURE, 'base64'));
      await stage.open('/files/see/dot.png');
      const picture = page.getByRole('img', { name: 'dot.png' });
      await picture.waitFor();
      assert.equal(await picture.evaluate((image) => (image as HTMLImageElement).naturalWidth), 1);

      // With the console's origin, a script in the picture would run as the console when it is opened in a tab.
      await stage.put('/see/chart.svg', '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>');
      await stage.open('/files/see/chart.svg');
      assert.match((await page.getByRole('img', { name: 'chart.svg' }).getAttribute('src')) ?? '', /^data:image.svg/);

      await stage.put('/see/one.json', '{"name":"orders","days":[1,2]}');
      await stage.open('/files/see/one.json');
      await page.getByText('"name": "orders",').waitFor();

      await stage.put('/see/rows.csv', 'id;city\n1;"Lyon; Rhône"\n');
      await stage.open('/files/see/rows.csv');
      await page.getByRole('cell', { name: 'Lyon; Rhône' }).waitFor();

      await stage.put('/see/core', new Uint8Array([0, 1, 2, 65, 66]));
      await stage.open('/files/see/core');
      await page.getByText('00 01 02 41 42').waitFor();
    },
  ],
  [
    'a Parquet file shows its rows, columns, statistics and row groups',
    async (stage) => {
      const { page } = stage;
      await stage.put('/see/orders.parquet', Buffer.from(SMALL_PARQUET, 'base64'));
      await stage.open('/files/see/orders.parquet');
      await page.getByText('4 rows in 2 row groups').waitFor();
      await page.getByRole('region', { name: 'Rows' }).getByRole('cell', { name: 'Porto' }).first().waitFor();
      const columns = page.getByRole('region', { name: 'Columns' });
      await columns.getByRole('row', { name: /^city string\? 1 Berlin Porto/ }).waitFor();
      await lookForBarriers(stage.page);
    },
  ],
  [
    "a file's blocks are drawn on their datanodes",
    async (stage) => {
      const { page } = stage;
      await stage.open('/files/see/app.log');
      await page.getByRole('button', { name: 'Blocks' }).click();
      await page.getByText('1 block on 3 datanodes in 1 rack. Fully replicated.').waitFor();
      assert.equal(await page.getByRole('img', { name: /^on / }).count(), 3);
      await lookForBarriers(stage.page);
    },
  ],
];
