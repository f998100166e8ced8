import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

test('loading the BLAKE3 package makes no DNS lookups for the open sockets', () => {
  // Other tests of this process may have loaded the package already.
  const script = `
    const { getReport } = process.report;
    process.report.getReport = () => (console.log('excluded:' + process.report.excludeNetwork), getReport());
    (await import(process.argv[1])).createNativeBlake3();`;
  const words = ['--input-type=module', '--eval', script, import.meta.resolve('./native.js')];
  assert.equal(execFileSync(process.execPath, words, { encoding: 'utf8' }), 'excluded:true\n');
});
