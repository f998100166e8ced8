import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCsvRows } from './csv-rows.js';

test('CSV text is split at its own separator and line ends', () => {
  const cases: Readonly<Record<string, readonly (readonly string[])[]>> = {
    'id,"tags (a;b;c;d)"\n1,"a;b;c;d"\n': [
      ['id', 'tags (a;b;c;d)'],
      ['1', 'a;b;c;d'],
    ],
    'Name, Vorname;Preis, netto\r\nMüller, Jörg;1,50\r\n': [
      ['Name, Vorname', 'Preis, netto'],
      ['Müller, Jörg', '1,50'],
    ],
    'sep=;\r\na,b;c\r\n': [['a,b', 'c']],
    'a\tb\r1\t2\r\r': [
      ['a', 'b'],
      ['1', '2'],
    ],
    'a, b\n1, 2': [
      ['a', ' b'],
      ['1', ' 2'],
    ],
    'name\nann\n': [['name'], ['ann']],
  };
  for (const [text, rows] of Object.entries(cases)) assert.deepEqual(parseCsvRows(text, true).rows, rows, text);
});

test('a quote that is not closed is reported, unless the text was cut', () => {
  assert.equal(parseCsvRows('a,b\n1,"2\n3,4\n', true).problem, 'Row 2 of the file: Quoted field unterminated.');
  assert.deepEqual(parseCsvRows('a,b\n1,"2\n3', false), { rows: [['a', 'b']], separator: ',', problem: undefined });
});
