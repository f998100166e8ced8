import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openLmdbStore } from '@rfs/namenode/store';
import { createImageOfLiveStore } from './live-image.js';

test('the thread of an aborted download stops by itself, because killing it inside LMDB would abort the process', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-fetch-'));
  const store = openLmdbStore(join(directory, 'store'));
  t.after(async () => {
    await new Promise((done) => store.close(done));
    rmSync(directory, { recursive: true });
  });
  const download = new AbortController();
  const fetched = createImageOfLiveStore(store.directory, download.signal);
  while (getEventListeners(download.signal, 'abort').length === 0) await new Promise(setImmediate);
  download.abort();
  await assert.rejects(fetched, /the download was aborted/);
});
