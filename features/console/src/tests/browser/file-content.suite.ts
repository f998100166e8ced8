import assert from 'node:assert/strict';
import { gzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';
import type { BrowserTests } from './files.suite.js';
import { EMPTY_PARQUET, TYPED_PARQUET } from './parquet.fixture.js';

async function search(page: Page, text: string): Promise<void> {
  await page.getByLabel('Search in the file').fill(text);
  await page.keyboard.press('Enter');
}

export const fileContentTests: BrowserTests = [
  [
    "a spreadsheet's CSV file is shown and searched in its encoding, which the user can change",
    async (harness) => {
      const { page } = harness;
      await harness.put('/text/excel.csv', Buffer.from('sep=;\rName, Vorname;Preis\rMüller, Jörg;1,50\r', 'latin1'));
      await harness.open('/files/text/excel.csv');
      await page.getByRole('cell', { name: 'Müller, Jörg', exact: true }).waitFor();
      assert.equal(await page.getByLabel('Encoding').inputValue(), 'windows-1252');
      await page.getByLabel('Separator').selectOption(',');
      await page.getByRole('cell', { name: 'Müller', exact: true }).waitFor();
      await search(page, 'jörg');
      await page.getByText('3 Müller, Jörg;1,50').waitFor();
      await page.getByLabel('Encoding').selectOption('UTF-8');
      await page.getByText('Some bytes are not valid UTF-8. Choose another encoding.').waitFor();

      await harness.put('/text/unicode.txt', Buffer.from('\ufeffKöln\r\n', 'utf16le'));
      await harness.open('/files/text/unicode.txt');
      await page.getByText('Köln').waitFor();
    },
  ],
  [
    'the search of a truncated archive says that it is incomplete',
    async (harness) => {
      await harness.put('/text/cut.log.gz', gzipSync('ERROR one\nERROR two\n', { finishFlush: 2 }));
      await harness.open('/files/text/cut.log.gz');
      await search(harness.page, 'error');
      await harness.page
        .getByText('The search is incomplete. This is not a valid .gz file: its end is missing.')
        .waitFor();
      await harness.page.getByText('2 matching lines').waitFor();
    },
  ],
  [
    'Parquet values are shown as they were written',
    async (harness) => {
      const { page } = harness;
      await harness.put('/text/typed.parquet', Buffer.from(TYPED_PARQUET, 'base64'));
      await harness.open('/files/text/typed.parquet');
      await page.getByRole('row', { name: '12:34:56 0.1 1.10 [0.1]' }).waitFor();
      for (const name of [/^at .* 12:34:56 12:34:56 /, /^share .* 0\.1 0\.1 /, /^price .* 1\.10 1\.10 /])
        await page.getByRole('row', { name }).waitFor();
      await harness.put('/text/empty.parquet', Buffer.from(EMPTY_PARQUET, 'base64'));
      await harness.open('/files/text/empty.parquet');
      await page.getByText('0 rows in 0 row groups').waitFor();
      assert.equal(await page.getByText('1 to 0').count(), 0);
    },
  ],
];
