import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainNativeLoadFailure } from './native-load.js';

test("the linker's reason is reported, also when a package's loader has wrapped it", () => {
  assert.throws(
    () => process.dlopen({ exports: {} }, '/missing/lmdb.node'),
    (cause) =>
      [cause, new Error('Cannot find native binding', { cause })].every((error) =>
        /lmdb\.node.*Install/.test(explainNativeLoadFailure(error) ?? ''),
      ),
  );
  assert.equal(explainNativeLoadFailure(new TypeError('a defect')), undefined);
});
