import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@rfs/testing/cluster';
import { checkAccessibility } from './accessibility.fixture.js';
import type { BrowserTestHarness } from './harness.fixture.js';

/** What a reader does, by name. */
export type BrowserTests = readonly (readonly [string, (harness: BrowserTestHarness) => Promise<void>])[];

const LARGE_BYTES = 40_000_000;

/** Bytes that repeat themselves nowhere near. */
function someBytes(length: number): Buffer<ArrayBuffer> {
  const words = new Uint32Array(Math.ceil(length / 4));
  for (let at = 0, value = 1; at < words.length; at++) {
    value = (Math.imul(value, 1_664_525) + 1_013_904_223) >>> 0;
    words[at] = value;
  }
  return Buffer.from(words.buffer, 0, length);
}

export const filesPageBrowserTests: BrowserTests = [
  [
    'files and directories are uploaded, and existing files are replaced only after confirmation',
    async (harness) => {
      const { page } = harness;
      const directory = mkdtempSync(join(tmpdir(), 'rfs-console-'));
      const large = someBytes(LARGE_BYTES);
      try {
        writeFileSync(join(directory, 'large.bin'), large);
        mkdirSync(join(directory, 'whole/inner'), { recursive: true });
        writeFileSync(join(directory, 'whole/inner/a b#%.txt'), 'deep');
        await harness.hdfs('PUT', '/in', 'MKDIRS');
        await harness.open('/files/in');
        await page.getByLabel('Files to upload').setInputFiles(join(directory, 'large.bin'));
        await page.getByLabel('Directory to upload').setInputFiles(join(directory, 'whole'));
        await page.getByRole('link', { name: 'large.bin' }).waitFor();
        await page.getByText('2 transfers done').waitFor();
        assert.ok((await harness.read('/in/large.bin')).equals(large), 'the same bytes');
        assert.equal(String(await harness.read('/in/whole/inner/a%20b%23%25.txt')), 'deep');

        writeFileSync(join(directory, 'large.bin'), 'new');
        await page.getByLabel('Files to upload').setInputFiles(join(directory, 'large.bin'));
        await page.getByText('already exists').waitFor();
        assert.equal((await harness.read('/in/large.bin')).length, LARGE_BYTES);
        await page.getByRole('button', { name: 'Replace' }).click();
        await until('it is replaced', async () => String(await harness.read('/in/large.bin')) === 'new');
      } finally {
        rmSync(directory, { recursive: true });
      }
    },
  ],
  [
    'a stopped replacement keeps the old file, and is not counted as done',
    async (harness) => {
      const { page } = harness;
      await harness.put('/stopped/large.bin', 'old');
      await harness.open('/files/stopped');
      const network = await page.context().newCDPSession(page);
      const limitUploads = (uploadThroughput: number) =>
        network.send('Network.emulateNetworkConditions', {
          offline: false,
          latency: 0,
          downloadThroughput: -1,
          uploadThroughput,
        });
      await network.send('Network.enable');
      await limitUploads(100_000);
      await page
        .getByLabel('Files to upload')
        .setInputFiles({ name: 'large.bin', mimeType: '', buffer: someBytes(5_000_000) });
      await page.getByRole('button', { name: 'Replace' }).click();
      await until('the upload has begun', async () => (await harness.names('/stopped')).length === 2);
      await page.getByRole('button', { name: 'Stop' }).click();
      await page.getByText('0 transfers done, 1 stopped').waitFor();
      await limitUploads(-1);
      await until('no fragment is left', async () => (await harness.names('/stopped')).length === 1);
      assert.equal(String(await harness.read('/stopped/large.bin')), 'old');
    },
  ],
  [
    "a link to a directory in Apache's file browser opens the directory",
    async (harness) => {
      await harness.put('/linked/a b/c.txt', 'c');
      await harness.open('/explorer.html#/linked/a b');
      await harness.page.getByRole('link', { name: 'c.txt' }).waitFor();
    },
  ],
  [
    'files are uploaded by drag and drop',
    async (harness) => {
      await harness.open('/files/in');
      const directory = harness.page.getByRole('region', { name: 'Directory' });
      const data = await harness.page.evaluateHandle(() => {
        const transfer = new DataTransfer();
        transfer.items.add(new File(['dropped'], 'dropped.txt', { type: 'text/plain' }));
        return transfer;
      });
      await directory.dispatchEvent('drop', { dataTransfer: data });
      await harness.page.getByRole('link', { name: 'dropped.txt' }).waitFor();
      assert.equal(String(await harness.read('/in/dropped.txt')), 'dropped');
    },
  ],
  [
    'directories are created, and entries are renamed, moved and copied',
    async (harness) => {
      const { page } = harness;
      const choose = (name: string) => page.getByRole('checkbox', { name: `Select ${name}` }).click();
      const more = async (item: string) => {
        await page.getByRole('button', { name: 'More' }).click();
        await page.getByRole('menuitem', { name: item }).click();
      };
      await harness.put('/work/one.txt', 'one');
      await harness.open('/files/work');
      await page.getByRole('button', { name: 'New directory' }).click();
      await page.getByLabel('Name', { exact: true }).fill('made');
      await page.keyboard.press('Enter');
      await page.getByRole('link', { name: 'made' }).waitFor();

      await choose('one.txt');
      await more('Rename…');
      await page.getByLabel('New name').fill('two.txt');
      await page.getByRole('button', { name: 'Rename' }).click();
      await page.getByRole('link', { name: 'two.txt' }).waitFor();

      await choose('two.txt');
      await more('Copy…');
      await page.getByLabel('Destination path').fill('/work/copy.txt');
      await page.getByRole('button', { name: 'Copy' }).click();
      await page.getByRole('link', { name: 'copy.txt' }).waitFor();
      assert.equal(String(await harness.read('/work/copy.txt')), 'one');

      await more('Move…');
      await page.getByLabel('Destination directory').fill('/work/made');
      await page.getByRole('button', { name: 'Move' }).click();
      await page.getByText('Moved two.txt to /work/made.').waitFor();
      assert.deepEqual(await harness.names('/work/made'), ['two.txt']);

      await choose('made');
      await more('Copy…');
      await page.getByLabel('Destination path').fill('/work/again');
      await page.getByRole('button', { name: 'Copy' }).click();
      await page.getByRole('link', { name: 'again' }).waitFor();
      const isWhole = async () =>
        (await harness.names('/work/again')).includes('two.txt') &&
        String(await harness.read('/work/again/two.txt')) === 'one';
      await until('the copy is whole', isWhole);
    },
  ],
  [
    'deleted entries can be restored from the trash, unless they are deleted permanently',
    async (harness) => {
      const { page } = harness;
      const remove = async (name: string) => {
        await page.getByRole('checkbox', { name: `Select ${name}` }).click();
        await page.getByRole('button', { name: 'Delete' }).click();
      };
      await harness.put('/bin/keep/a.txt', 'a');
      await harness.put('/bin/keep/b.txt', 'bb');
      await harness.open('/files/bin');
      await remove('keep');
      await page.getByText('2 files in 1 directory, 3 B, 9 B with all replicas.').waitFor();
      await page.getByRole('button', { name: 'Move to trash' }).click();
      await until('it is gone', async () => (await harness.names('/bin')).length === 0);
      await page.getByRole('button', { name: 'Restore' }).click();
      await page.getByRole('link', { name: 'keep' }).waitFor();

      await remove('keep');
      await page.getByRole('button', { name: 'Move to trash' }).click();
      await page.getByText('This directory is empty').waitFor();
      await page.getByRole('button', { name: 'Trash', exact: true }).click();
      await page.waitForURL(/\.Trash/);
      await page.getByRole('link', { name: 'bin', exact: true }).click();
      await page.getByRole('checkbox', { name: 'Select keep' }).click();
      await page.getByRole('region', { name: 'Directory' }).getByRole('button', { name: 'Restore' }).click();
      await until('it is back', async () => (await harness.names('/bin')).includes('keep'));

      await harness.open('/files/bin');
      await remove('keep');
      await page.getByLabel('Delete permanently (skip the trash)').check();
      await page.getByRole('button', { name: 'Delete permanently' }).click();
      await page.getByText('This directory is empty').waitFor();
    },
  ],
  [
    'a file in the trash is restored from its own page',
    async (harness) => {
      const { page } = harness;
      await harness.put('/alone/one.txt', 'one');
      await harness.open('/files/alone/one.txt');
      await page.getByRole('button', { name: 'Delete' }).click();
      await page.getByRole('button', { name: 'Move to trash' }).click();
      await page.getByText('This directory is empty').waitFor();
      await page.getByRole('button', { name: 'Trash', exact: true }).click();
      await page.waitForURL(/\.Trash/);
      await page.getByRole('link', { name: 'alone', exact: true }).click();
      await page.getByRole('link', { name: 'one.txt' }).click();
      const file = page.getByRole('region', { name: 'File' });
      await file.getByText('one', { exact: true }).waitFor();
      await file.getByRole('button', { name: 'Restore' }).click();
      await page.waitForURL('**/files/alone/one.txt');
      assert.equal(String(await harness.read('/alone/one.txt')), 'one');
    },
  ],
  [
    'several entries are copied at once, and changing the directory clears the filter',
    async (harness) => {
      const { page } = harness;
      await harness.put('/several/a.txt', 'a');
      await harness.put('/several/b/c.txt', 'c');
      await harness.hdfs('PUT', '/several/target', 'MKDIRS');
      await harness.open('/files/several');
      await page.getByRole('checkbox', { name: 'Select a.txt' }).click();
      await page.getByRole('checkbox', { name: 'Select b', exact: true }).click();
      await page.getByRole('button', { name: 'More' }).click();
      await page.getByRole('menuitem', { name: 'Copy…' }).click();
      await page.getByLabel('Destination directory').fill('/several/target');
      await page.getByRole('button', { name: 'Copy' }).click();
      await page.getByText('2 transfers done').waitFor();
      assert.equal(String(await harness.read('/several/target/b/c.txt')), 'c');
      await page.keyboard.press('Escape');
      await page.getByRole('searchbox').fill('target');
      await page.getByRole('link', { name: 'target' }).click();
      await page.getByRole('link', { name: 'a.txt' }).waitFor();
    },
  ],
  [
    'files are downloaded as they are, and directories as one archive',
    async (harness) => {
      const { page } = harness;
      const bytes = someBytes(3_000_000);
      await harness.put('/out/some.bin', bytes);
      await harness.put('/out/inner/text.txt', 'in an archive');
      await harness.open('/files/out');
      const download = async (name: string) => {
        await page.getByRole('checkbox', { name: `Select ${name}` }).click();
        const begun = page.waitForEvent('download');
        await page.getByRole('button', { name: 'Download' }).click();
        const file = await begun;
        return { name: file.suggestedFilename(), bytes: readFileSync(await file.path()) };
      };
      const whole = await download('some.bin');
      assert.equal(whole.name, 'some.bin');
      assert.ok(whole.bytes.equals(bytes), 'the same bytes');
      await page.keyboard.press('Escape');
      await harness.open('/files/out');
      const archive = await download('inner');
      assert.equal(archive.name, 'inner.zip');
      assert.ok(archive.bytes.includes('inner/text.txt') && archive.bytes.includes('in an archive'));
    },
  ],
  [
    'thousands of entries are filtered, sorted and selected, also with the keyboard',
    async (harness) => {
      const { page } = harness;
      const names = Array.from({ length: 2500 }, (_value, index) => `part-${String(index).padStart(5, '0')}`);
      for (let at = 0; at < names.length; at += 100) {
        await Promise.all(names.slice(at, at + 100).map((name) => harness.hdfs('PUT', `/many/${name}`, 'MKDIRS')));
      }
      await harness.put('/many/zz.csv', 'a,b\n1,2\n');
      await harness.open('/files/many');
      await page.getByText('2,501 entries').waitFor();
      const grid = page.getByRole('grid');
      assert.ok((await grid.getByRole('row').count()) < 100, 'only what can be seen is drawn');
      await grid.focus();
      await page.keyboard.press('End');
      await page.getByRole('link', { name: 'zz.csv' }).waitFor();
      await page.keyboard.press('Home');
      await page.keyboard.press('Shift+ArrowDown');
      await page.getByText('2 of 2,501 selected').waitFor();
      await page.keyboard.press('Control+a');
      await page.getByText('2,501 of 2,501 selected').waitFor();
      await page.keyboard.press('Delete');
      await page.getByText('1 file, 8 B, and 2,500 directories with their contents.').waitFor();
      await page.getByRole('button', { name: 'Cancel' }).click();
      await grid.focus();
      await page.keyboard.press('Escape');
      await page.keyboard.press('/');
      await page.keyboard.type('part-0249*');
      await page.getByText('10 of 2,501 entries').waitFor();
      await page.getByRole('searchbox').fill('');
      await page.getByRole('button', { name: 'Size' }).click();
      await checkAccessibility(harness.page);
      await grid.focus();
      await page.keyboard.press('End');
      await page.keyboard.press('Enter');
      await page.waitForURL('**/files/many/zz.csv');
      await page.getByRole('cell', { name: '2', exact: true }).waitFor();
    },
  ],
];
