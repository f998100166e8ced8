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
/** The digits of the fraction of a second, by the type of a time of day. */
const TIME_DIGITS: Readonly<Record<string, number>> = { TIME_MILLIS: 3, TIME_MICROS: 6, TIME_NANOS: 9 };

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
  if (value === undefined) return '';
  if (!isDecimal(element)) return cellText(typedValue(value, element)) ?? '';
  if (typeof value !== 'number') return '';
  const scale = scaleOf(element);
  return Math.abs(value) < 10 ** (DOUBLE_DIGITS - scale) ? value.toFixed(scale) : `≈ ${value}`;
}

function isDecimal({ converted_type: converted, logical_type: logical }: SchemaElement): boolean {
  return converted === 'DECIMAL' || logical?.type === 'DECIMAL';
}

function scaleOf({ logical_type: logical, scale = 0 }: SchemaElement): number {
  return logical?.type === 'DECIMAL' ? logical.scale : scale;
}

/** Converts the types that hyparquet leaves as plain numbers: times of day, and floats, which it widens to doubles. */
function typedValue(
  value: unknown,
  { type, converted_type: converted, logical_type: logical }: SchemaElement,
): unknown {
  if (typeof value !== 'number' && typeof value !== 'bigint') return value;
  const digits = TIME_DIGITS[logical?.type === 'TIME' ? `TIME_${logical.unit}` : (converted ?? '')];
  if (digits !== undefined) return timeText(BigInt(value), digits).replace('1970-01-01 ', '');
  if (type === 'FLOAT') return shortestDecimal(Number(value), Math.fround);
  return logical?.type === 'FLOAT16' ? shortestDecimal(Number(value), Math.f16round) : value;
}

/** The number with the fewest digits that `round` turns into `value`. */
function shortestDecimal(value: number, round: (wide: number) => number): number {
  for (let digits = 1; digits <= DOUBLE_DIGITS; digits++) {
    const short = Number(value.toPrecision(digits));
    if (round(short) === value) return short;
  }
  return value;
}

/**
 * hyparquet turns decimals into doubles, and has no parser for them that could be replaced. So a decimal is read as its
 * unscaled integer. If that is a byte array, it is called JSON, whose bytes `parsers` leaves alone.
 */
function withoutScale(element: SchemaElement): SchemaElement {
  if (!isDecimal(element)) return element;
  const { converted_type: _converted, logical_type: _logical, ...plain } = element;
  return element.type === 'BYTE_ARRAY' ? { ...plain, converted_type: 'JSON' } : plain;
}

/** Finishes the conversion of a value, at any depth. */
function restored(value: unknown, node: SchemaTree | undefined): unknown {
  if (value === null || value === undefined || node === undefined) return value;
  const { element, children } = node;
  const inner = children[0]?.children ?? [];
  if (Array.isArray(value)) {
    const item = element.converted_type !== 'LIST' ? node : inner.length === 1 ? inner[0] : children[0];
    return value.map((each) => restored(each, item));
  }
  if (isDecimal(element)) return decimalOf(value as number | bigint | Uint8Array, scaleOf(element));
  if (element.converted_type === 'JSON') return new TextDecoder().decode(value as Uint8Array);
  if (children.length === 0) return typedValue(value, element);
  if (Object.getPrototypeOf(value) !== Object.prototype) return value;
  const fieldOf = (name: string) => (element.converted_type === 'MAP' ? inner[1] : childOf(node, name));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, restored(each, fieldOf(name))]));
}

function childOf({ children }: SchemaTree, name: string): SchemaTree | undefined {
  return children.find(({ element }) => element.name === name);
}

/** @param unscaled as bytes it is a big-endian two's complement */
function decimalOf(unscaled: number | bigint | Uint8Array, scale: number): Digits {
  const whole =
    unscaled instanceof Uint8Array
      ? BigInt.asIntN(
          8 * unscaled.length,
          unscaled.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n),
        )
      : BigInt(unscaled);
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
