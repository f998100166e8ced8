import assert from 'node:assert/strict';
import { openDetailsSection } from './details.suite.js';
import type { BrowserTests } from './files.suite.js';

export const rightsTests: BrowserTests = [
  [
    'the page follows a change of the rights and of the user',
    async (harness) => {
      const { page } = harness;
      await harness.put('/private/inner/secret', 'for root only');
      await harness.hdfs('PUT', '/private/inner/secret', 'SETPERMISSION&permission=600');
      await harness.open('/files/private/inner/secret');
      await page.getByText('for root only').waitFor();
      await page.getByRole('button', { name: 'Details' }).click();
      const list = await openDetailsSection(page, 'ACL');
      const add = async (name: string): Promise<void> => {
        await list.getByPlaceholder('Name').fill(name);
        await list.getByRole('button', { name: 'Add' }).click();
      };
      await add('bob smith');
      await list.getByText('"bob smith" is not a valid name. Check it for spaces').waitFor();
      await add('bob ');
      await list.getByText('user:bob:r-x').waitFor();
      assert.equal(await list.getByRole('button', { name: /^Remove/ }).count(), 1);
      const access = await openDetailsSection(page, 'Effective permissions');
      await access.getByLabel('Check for').fill('bob');
      await access.getByRole('button', { name: 'Check access' }).click();
      await access.getByText('bob may read it').waitFor();
      await list.getByRole('button', { name: 'Remove user:bob:r-x' }).click();
      await access.getByText('bob may not read it').waitFor();
      await list.getByText('none', { exact: true }).waitFor();
      assert.match(await harness.rfs('fs', '-ls', '/private/inner/secret'), /^-rw------- /);

      await page.getByTitle('Act as another user').click();
      await page.getByLabel('User', { exact: true }).fill('bob');
      await page.keyboard.press('Enter');
      await page.getByText('Permission denied: user=bob').waitFor();
      assert.equal(await page.getByText('for root only').count(), 0);
      harness.expectRefusals(2);
    },
  ],
  [
    'the last named entry of a default ACL is removed with its mask',
    async (harness) => {
      const { page } = harness;
      await harness.hdfs('PUT', '/inherit', 'MKDIRS&permission=750');
      await harness.hdfs('PUT', '/inherit', 'MODIFYACLENTRIES&aclspec=default:user:bob:rwx');
      await harness.open('/files/inherit');
      await page.getByRole('button', { name: 'Details' }).click();
      const list = await openDetailsSection(page, 'ACL');
      await list.getByRole('button', { name: /^Remove/ }).click();
      await list.getByText('3 entries').waitFor();
      const entries = await list.getByRole('listitem').allTextContents();
      assert.deepEqual(entries, ['default:user::rwx', 'default:group::r-x', 'default:other::---']);
    },
  ],
  [
    'a refused download names the file that cannot be read',
    async (harness) => {
      const { page } = harness;
      for (const [directory, name] of [
        ['/private/inner', 'secret'],
        ['/private', 'inner'],
      ] as const) {
        await harness.open(`/files${directory}`, 'bob');
        await harness.select(name);
        await page.getByRole('button', { name: 'Download' }).click();
        await page.getByText(/Permission denied: user=bob.*\/private\/inner\/secret/).waitFor();
      }
      harness.expectRefusals(2);
    },
  ],
];
