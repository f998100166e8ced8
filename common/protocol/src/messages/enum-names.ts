import { StorageTypeProto } from '../generated/hdfs.js';

const NAMES = new Map<number, string>(Object.entries(StorageTypeProto).map(([name, type]) => [type, name]));

/** HDFS's name for a storage type. */
export function storageTypeName(type: number): string {
  return NAMES.get(type) ?? String(type);
}

/** The Java name of an enum value, or its number if it is unknown. */
export function enumName(values: Readonly<Record<string, number>>, value: number): string {
  return Object.keys(values).find((name) => values[name] === value) ?? String(value);
}
