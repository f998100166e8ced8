import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findNonPortableSymbols, findTooNewVersions } from './addons.js';

test('a prebuilt addon may need only Node-API and glibc 2.28', () => {
  const table = `
   Num:    Value          Size Type    Bind   Vis      Ndx Name
     1: 0000000000000000     0 NOTYPE  GLOBAL DEFAULT  UND napi_create_int64
     2: 0000000000000000     0 FUNC    GLOBAL DEFAULT  UND close@GLIBC_2.2.5 (2)
     3: 0000000000000000     0 FUNC    GLOBAL DEFAULT  UND statx@GLIBC_2.28 (3)
     4: 0000000000000000     0 FUNC    GLOBAL DEFAULT  UND fstat@GLIBC_2.33 (4)
     5: 0000000000000000     0 NOTYPE  GLOBAL DEFAULT  UND close_range
     6: 0000000000000000     0 NOTYPE  WEAK   DEFAULT  UND __gmon_start__
     7: 0000000000002b10    90 FUNC    GLOBAL DEFAULT   12 napi_register_module_v1`;
  assert.deepEqual(findNonPortableSymbols(table), ['fstat@GLIBC_2.33', 'close_range']);
  assert.throws(() => findNonPortableSymbols(''), /lists no needed symbols/);
});

test('a dependency may need only the C and C++ libraries of RHEL 8', () => {
  const tooNew = ['GLIBC_2.34', 'GLIBCXX_3.4.26', 'CXXABI_1.3.13'];
  const names = ['GLIBC_2.3.4', 'GLIBC_2.28', 'GLIBCXX_3.4', 'GLIBCXX_3.4.25', ...tooNew];
  const table = names.map((name) => `  0x0010:   Name: ${name}  Flags: none  Version: 2`).join('\n');
  assert.deepEqual(findTooNewVersions(table), tooNew);
});
