import assert from 'node:assert/strict';
import { test } from 'node:test';
import { detectEncoding, ENCODINGS } from './encoding.js';

test('the encoding of a text is detected, and UTF-8 is preferred', () => {
  const text = 'Name;Stadt\nMüller;Köln\n';
  const cases: readonly (readonly [Buffer, string])[] = [
    [Buffer.from(text, 'latin1'), 'windows-1252'],
    [Buffer.from(`\ufeff${text}`, 'utf16le'), 'UTF-16LE'],
    [Buffer.from(`\ufeff${text}`, 'utf16le').swap16(), 'UTF-16BE'],
    [Buffer.from(text), 'UTF-8'],
    [Buffer.concat([Buffer.from(text.repeat(20)), Buffer.of(0xff)]), 'UTF-8'],
    [Buffer.from('\x1b[31mthe error of the day\x1b[0m\n'), 'UTF-8'],
    [Buffer.of(0, 1, 2, 65, 66), 'UTF-8'],
    [Buffer.of(), 'UTF-8'],
  ];
  for (const [bytes, encoding] of cases) assert.equal(detectEncoding(bytes), encoding, bytes.toString('hex'));
  for (const name of ENCODINGS) assert.equal(new TextDecoder(name).encoding, name.toLowerCase());
});
