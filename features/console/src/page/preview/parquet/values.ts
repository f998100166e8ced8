import {
  type FileMetaData,
  type ParquetReadOptions,
  parquetReadObjects,
  parquetSchema,
  type SchemaElement,
  type SchemaTree,
} from 'hyparquet';

/** A double keeps every decimal number of this many digits. */
const DOUBLE_DIGITS = 15;
const DAY_MS = 86_400_000;

/** A number with all its digits, which is shown without quotes. */
class Digits {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Replaces those of hyparquet's conversions that lose digits. `readParquetRows` decodes the bytes of JSON. */
export const losslessParquetParsers = {
  dateFromDays: (days: number) => isoText(days * DAY_MS)?.split('T')[0] ?? `day ${days}`,
  timestampFromMilliseconds: (count: bigint) => timeText(count, 3),
  timestampFromMicroseconds: (count: bigint) => timeText(count, 6),
  timestampFromNanoseconds: (count: bigint) => timeText(count, 9),
  jsonFromBytes: (bytes: Uint8Array) => bytes,
};

/** Reads rows as the texts of their cells, or null. No value is rounded. */
export async function readParquetRows(
  metadata: FileMetaData,
  columns: readonly string[],
  options: Pick<ParquetReadOptions, 'file' | 'compressors' | 'rowStart' | 'rowEnd' | 'useOffsetIndex'>,
): Promise<(string | null)[][]> {
  const unscaled = { ...metadata, schema: metadata.schema.map(withoutScale) };
  const rows = await parquetReadObjects({
    ...options,
    metadata: unscaled,
    columns: [...columns],
    parsers: losslessParquetParsers,
  });
  const root = parquetSchema(metadata);
  return rows.map((row) => columns.map((name) => cellText(restored(row[name], childOf(root, name)))));
}

/** The smallest or largest value of a column. hyparquet has already made it a double, so it may be marked as rounded. */
export function formatColumnStatistic(value: unknown, element: SchemaElement): string {
  if (value === undefined || !isWideDecimal(element)) return cellText(value) ?? '';
  if (typeof value !== 'number') return '';
  return Math.abs(value) < 10 ** (DOUBLE_DIGITS - (element.scale ?? 0)) ? String(value) : `≈ ${value}`;
}

function isWideDecimal({ converted_type: converted, precision = 0 }: SchemaElement): boolean {
  return converted === 'DECIMAL' && precision > DOUBLE_DIGITS;
}

/**
 * hyparquet turns decimals into doubles, and has no parser for them that could be replaced. So a wide one is read as its
 * unscaled integer. If that is a byte array, it is called JSON, whose bytes `parsers` leaves alone.
 */
function withoutScale(element: SchemaElement): SchemaElement {
  if (!isWideDecimal(element)) return element;
  const { converted_type: _converted, logical_type: _logical, ...plain } = element;
  return element.type === 'BYTE_ARRAY' ? { ...plain, converted_type: 'JSON' } : plain;
}

/** Finishes the conversion of the wide decimals and the JSON in a value, at any depth. */
function restored(value: unknown, node: SchemaTree | undefined): unknown {
  if (value === null || value === undefined || node === undefined) return value;
  const { element, children } = node;
  const inner = children[0]?.children ?? [];
  if (Array.isArray(value)) {
    const item = element.converted_type !== 'LIST' ? node : inner.length === 1 ? inner[0] : children[0];
    return value.map((each) => restored(each, item));
  }
  if (isWideDecimal(element)) return decimalOf(value as bigint | Uint8Array, element.scale ?? 0);
  if (element.converted_type === 'JSON') return new TextDecoder().decode(value as Uint8Array);
  if (children.length === 0 || Object.getPrototypeOf(value) !== Object.prototype) return value;
  const fieldOf = (name: string) => (element.converted_type === 'MAP' ? inner[1] : childOf(node, name));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, restored(each, fieldOf(name))]));
}

function childOf({ children }: SchemaTree, name: string): SchemaTree | undefined {
  return children.find(({ element }) => element.name === name);
}

/** @param unscaled as bytes it is a big-endian two's complement */
function decimalOf(unscaled: bigint | Uint8Array, scale: number): Digits {
  const whole =
    unscaled instanceof Uint8Array
      ? BigInt.asIntN(
          8 * unscaled.length,
          unscaled.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n),
        )
      : unscaled;
  const digits = String(whole < 0n ? -whole : whole).padStart(scale + 1, '0');
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
  return new Digits(whole < 0n ? `-${text}` : text);
}

/** A time in UTC, from a count of 10^-digits seconds since 1970. */
function timeText(count: bigint, digits: number): string {
  const perSecond = 10n ** BigInt(digits);
  const fraction = ((count % perSecond) + perSecond) % perSecond;
  const seconds = isoText(Number((count - fraction) / perSecond) * 1000)
    ?.replace('T', ' ')
    .replace('.000Z', '');
  if (seconds === undefined) return `${decimalOf(count, digits).text} s since 1970`;
  return fraction === 0n ? seconds : `${seconds}.${String(fraction).padStart(digits, '0')}`;
}

/** Undefined beyond the range of Date. */
function isoText(ms: number): string | undefined {
  return new Date(ms).toJSON() ?? undefined;
}

function cellText(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  return typeof value === 'string' ? value : nestedText(value);
}

/** Like JSON.stringify, which cannot write a number that is no double. */
function nestedText(value: unknown): string {
  if (value instanceof Digits) return value.text;
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value ?? null);
  if (Array.isArray(value)) return `[${value.map(nestedText).join(',')}]`;
  return `{${Object.entries(value)
    .map(([name, each]) => `${JSON.stringify(name)}:${nestedText(each)}`)
    .join(',')}}`;
}
