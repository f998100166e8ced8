import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parquetMetadata } from 'hyparquet';
import { parquetColumnsOf } from './column-summary.js';
import { losslessParquetParsers, readParquetRows } from './values.js';

/** Two rows that pyarrow has written, in base64. The decimal in the list is an INT64, the others are bytes. */
const FILE = [
  'UEFSMRUGFUQVRFwVBBUAFQQVABUEFQASHBgQAAAAAAAAAAARIhD0femBFRgQ////////////////////+xYAKBAAAAAAAAAAABEiEPR96YEVGBD/',
  '///////////////////7EREAAAAEAQAAAAAAAAAAESIQ9H3pgRX////////////////////7FQYVGhUaXBUEFQIVBBUAFQYVBBIcAAAABAADAwAB',
  'AAAAAAAgABUGFRwVHFwVBBUCFQQVABUIFQQSHAAAAAQAAwQAAGUAAAAAAIAMFQYVFBUUXBUEFQIVBBUAFQYVBBIcAAAABAADAwABAAAAaxUGFSwV',
  'LFwVBBUCFQQVABUIFQQSHAAAAAQAAwQAAAAAAAAAAAAAAAAAAAAAAG4VBhUkFSRcFQQVABUEFQAVBBUAEhwAAAAEARXNhT3+nJcX//////////8V',
  'BhU6FTpcFQQVAhUEFQAVBBUAEhwAAAADARcAAAB7ImlkIjo5MDA3MTk5MjU0NzQwOTkzfRUEGfwPNQAYBnNjaGVtYRUKABUOFSAVAhgDc3VtJQoV',
  'BBVMLFwVBBVMAAAANQIYA2lkcxUCFQZMPAAAADUEGARsaXN0FQIAFQQlAhgHZWxlbWVudAA1AhgEZGVlcBUEADUCGAFsFQIVBkw8AAAANQQYBGxp',
  'c3QVAgAVBCUCGAdlbGVtZW50JQoVBBUkLFwVBBUkAAAANQIYAW0VAhUCTCwAAAA1BBgJa2V5X3ZhbHVlFQQAFQwlABgDa2V5JQBMHAAAABUOFSAV',
  'AhgFdmFsdWUlChUEFUwsXBUEFUwAAAAVBCUCGAJhdGyMEhw8AAAAAAAVDCUCGARqc29uJSZMzAAAABYEGRwZfCYAHBUOGSUGABkYA3N1bRUAFgQW',
  'jAIWjAImCDwYEAAAAAAAAAAAESIQ9H3pgRUYEP////////////////////sWACgQAAAAAAAAAAARIhD0femBFRgQ////////////////////+xER',
  'ABkcFQAVABUCADwpBhkmAAQAAAAmABwVBBklBgAZOANpZHMEbGlzdAdlbGVtZW50FQAWBBZKFkomlAJJHBUAFQAVAgA8KSYEABlGAgAAAgAAACYA',
  'HBUEGSUGABlIBGRlZXABbARsaXN0B2VsZW1lbnQVABYEFkwWTCbeAkkcFQAVABUCADwpJgQAGVYCAAAAAgAAACYAHBUMGSUGABlIBGRlZXABbQlr',
  'ZXlfdmFsdWUDa2V5FQAWBBZEFkQmqgNJHBUAFQAVAgA8FgIZJgQAGUYCAAACAAAAJgAcFQ4ZJQYAGUgEZGVlcAFtCWtleV92YWx1ZQV2YWx1ZRUA',
  'FgQWXBZcJu4DSRwVABUAFQIAPCkmBAAZVgIAAAACAAAAJgAcFQQZJQYAGRgCYXQVABYEFlQWVCbKBEkcFQAVABUCADwpBhkmAAQAAAAmABwVDBkl',
  'BgAZGARqc29uFQAWBBZqFmomngVJHBUAFQAVAgA8Fi4ZBhkmAgIAAAAWgAYWBCYIFoAGACggcGFycXVldC1jcHAtYXJyb3cgdmVyc2lvbiAyNy4w',
  'LjAZfBwAABwAABwAABwAABwAABwAABwAAAAuAwAAUEFSMQ==',
].join('');

test('no number or time of a Parquet file is rounded without a mark', async () => {
  const file = new Uint8Array(Buffer.from(FILE, 'base64')).buffer;
  const metadata = parquetMetadata(file, { parsers: losslessParquetParsers });
  assert.deepEqual(await readParquetRows(metadata, ['sum', 'ids', 'deep', 'at', 'json'], { file }), [
    [
      '12345678901234567.89',
      '[9007199254740993]',
      '{"l":[9007199254740993.01],"m":{"k":1.10}}',
      '2023-11-14 22:13:20.123456789',
      '{"id":9007199254740993}',
    ],
    ['-0.05', null, null, '1969-12-31 23:59:59.999999999', null],
  ]);
  const [sum] = parquetColumnsOf(metadata);
  assert.deepEqual([sum?.min, sum?.max], ['-0.05', '≈ 12345678901234568']);
});
