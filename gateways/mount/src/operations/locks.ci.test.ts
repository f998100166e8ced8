import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { MOUNT_STAGING_PREFIX } from '@rfs/protocol/attributes';
import { assertFailsWithErrno, O_RDONLY, O_RDWR, startMountTestCluster } from './mount.fixture.js';

const { client, mount, put, stop } = await startMountTestCluster();
after(stop);

const WRITE_LOCK = { type: 'write', first: 0n, last: 9n, processId: 7, owner: 1n, isFlock: false } as const;

test('a second mount gets a write lock only when the first has no lock left', async () => {
  const [first, second] = [await mount('/two'), await mount('/two')];
  await put('/two/f', 'data');
  const [here, there] = [(await first.open('f', O_RDWR)).file, (await second.open('f', O_RDWR)).file];
  await first.files.setlk({ ...here, ...WRITE_LOCK });
  await first.files.setlk({ ...here, ...WRITE_LOCK, type: 'read' });
  await assertFailsWithErrno('EAGAIN', second.files.setlk({ ...there, ...WRITE_LOCK }));
  assert.equal((await second.files.getlk({ ...there, ...WRITE_LOCK }))?.type, 'write');
  await first.files.flush({ ...here, lockOwner: WRITE_LOCK.owner });
  assert.equal(await second.files.getlk({ ...there, ...WRITE_LOCK }), undefined);
  await second.files.setlk({ ...there, ...WRITE_LOCK });
  await second.files.release(there);
  assert.equal((await client.getContentSummary('/two')).fileCount, 1);
});

test('a mount whose lease has ended loses its lock file to another mount, and grants no more write locks', async () => {
  const [first, second] = [await mount('/expired'), await mount('/expired')];
  await put('/expired/f', 'data');
  const [here, there] = [(await first.open('f', O_RDWR)).file, (await second.open('f', O_RDWR)).file];
  await first.files.setlk({ ...here, ...WRITE_LOCK });
  for await (const { path } of client.list('/expired'))
    if (path.includes(MOUNT_STAGING_PREFIX)) assert.ok(await client.recoverLease(path));
  await second.files.setlk({ ...there, ...WRITE_LOCK });
  await assertFailsWithErrno('EAGAIN', first.files.setlk({ ...here, ...WRITE_LOCK }));
  await first.files.release(here);
  const again = (await first.open('f', O_RDWR)).file;
  await assertFailsWithErrno('EAGAIN', first.files.setlk({ ...again, ...WRITE_LOCK }));
});

test('a user who cannot create the lock file gets read locks, but no write lock', async () => {
  const { files, open } = await mount('/closed', { allowsOthers: true });
  await put('/closed/f', 'data');
  const { file } = await open('f', O_RDONLY, 1);
  await files.setlk({ ...file, ...WRITE_LOCK, type: 'read', isFlock: true });
  await assertFailsWithErrno('ENOLCK', files.setlk({ ...file, ...WRITE_LOCK, isFlock: true }));
});

test('a lock is granted while the descriptor of the previous holder is still being released', async () => {
  const { files, open } = await mount('/released');
  await put('/released/f', 'data');
  const [first, second] = [(await open('f', O_RDWR)).file, (await open('f', O_RDWR)).file];
  await files.setlk({ ...first, ...WRITE_LOCK, isFlock: true });
  await Promise.all([files.release(first), files.setlk({ ...second, ...WRITE_LOCK, isFlock: true, owner: 2n })]);
  assert.equal((await files.getlk({ ...second, ...WRITE_LOCK, isFlock: true }))?.type, 'write');
});
