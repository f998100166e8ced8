import { invalidRequestRefusal } from '../errors.js';

/** The types of partition columns, from the narrowest to the widest. */
export const PARTITION_TYPES = ['int32', 'int64', 'double', 'date', 'string'] as const;
export type PartitionType = (typeof PARTITION_TYPES)[number];

/** The value of a partition column for all rows of a file. */
export interface PartitionValue {
  readonly name: string;
  readonly type: PartitionType;
  /** As text; null for the directory of null values. */
  readonly value: string | null;
}

/** Hive and Spark give this name to the directory of null values. */
const NULL_DIRECTORY = '__HIVE_DEFAULT_PARTITION__';
const INTEGER = /^[+-]?\d+$/;
const DECIMAL = /^[+-]?(\d+(\.\d*)?|\.\d+)([eE][+-]?\d+)?$/;

/** The names and texts in the directories `name=value` between a table's directory and a file (PartitioningUtils of Spark). */
export function parsePartitionDirectories(
  directories: readonly string[],
): { readonly name: string; readonly value: string | null }[] {
  return directories
    .filter((directory) => directory.indexOf('=') > 0)
    .map((directory) => {
      const at = directory.indexOf('=');
      const value = unescaped(directory.slice(at + 1));
      return { name: unescaped(directory.slice(0, at)), value: value === NULL_DIRECTORY ? null : value };
    });
}

/** The narrowest type that holds all values of a column. Spark finds it in the same way. */
export function inferPartitionType(values: readonly (string | null)[]): PartitionType {
  if (values.every((value) => value === null)) return 'string';
  return PARTITION_TYPES.find((type) => values.every((value) => fitsPartitionType(type, value)))!;
}

/** Whether a type holds the value that a text stands for. An integer is never rounded. */
export function fitsPartitionType(type: PartitionType, value: string | null): boolean {
  if (value === null) return true;
  switch (type) {
    case 'int32':
    case 'int64':
      return INTEGER.test(value) && BigInt.asIntN(type === 'int32' ? 32 : 64, BigInt(value)) === BigInt(value);
    case 'double':
      return INTEGER.test(value)
        ? Number.isSafeInteger(Number(value))
        : DECIMAL.test(value) && Number.isFinite(Number(value));
    case 'date':
      return /^\d{4}-\d{2}-\d{2}$/.test(value) && new Date(value).toJSON()?.startsWith(value) === true;
    case 'string':
      return true;
  }
}

/** Hive and pyarrow write the UTF-8 bytes of special characters as % and two hexadecimal digits. */
function unescaped(text: string): string {
  try {
    return text.replace(/(%[0-9A-Fa-f]{2})+/g, decodeURIComponent);
  } catch {
    throw invalidRequestRefusal(`The partition "${text}" is not escaped UTF-8`);
  }
}
