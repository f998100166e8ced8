import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { INTEGRITY_HISTORY_FILE } from './directories/files.js';
import { IntegrityHistoryFile } from './integrity-history-file.js';

test('damage is recorded even if no file can be written, and the saved history is kept', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-history-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const open = () => new IntegrityHistoryFile(directory, silentLogger);
  const saved = () => [open().current.isDamaged, open().current.starts];
  const history = open();
  history.update({ starts: 1 });
  const obstacle = join(directory, `${INTEGRITY_HISTORY_FILE}.new`);
  mkdirSync(obstacle);
  history.update({ starts: 2 });
  assert.deepEqual(saved(), [false, 1]);
  history.update({ isDamaged: true });
  history.update({ isRunning: true });
  assert.deepEqual(saved(), [true, 1]);
  rmSync(obstacle, { recursive: true });
  history.update({ isDamaged: false });
  assert.deepEqual(saved(), [false, 2]);
});
