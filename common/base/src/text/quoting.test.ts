import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { hasControlChars } from './control-characters.js';
import { escapeGlob, quoteCsvField, quoteShellWord } from './quoting.js';

test('a shell reads every name back as one word', () => {
  const names = [
    '/plain/a-1.txt',
    '',
    '/a / ;echo x;#',
    "/it's",
    '/$(id)`id`*',
    '/a\\',
    "/two\nlines';id;'\\",
    '/\u202e7',
  ];
  const words = names.map(quoteShellWord).join(' ');
  assert.ok(words.startsWith('/plain/a-1.txt ') && !hasControlChars(words));
  const printed = execFileSync('bash', ['-c', `printf '%s\\0' ${words}`], { encoding: 'utf8' });
  assert.deepEqual(printed.split('\0').slice(0, -1), names);
});

test('glob characters in a name are escaped', () => {
  assert.equal(escapeGlob('/a*/{b,c}?[d]\\'), '/a\\*/\\{b,c\\}\\?\\[d\\]\\\\');
});

test('a name in a CSV file is neither two fields nor a formula', () => {
  const fields = ['/a', '', 'a,"b"', '/a;=1', '=1+1', ' @x', '-1', "'=1"].map(quoteCsvField);
  assert.deepEqual(fields, ['/a', '""', '"a,""b"""', '"/a;=1"', "'=1+1", "' @x", "'-1", "''=1"]);
});
