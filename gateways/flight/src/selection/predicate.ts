import { DataType, DateUnit, Decimal, type Field, Int32, Int64 } from 'apache-arrow';
import { invalidRequestRefusal } from '../errors.js';
import type { FilterCondition, FilterLiteral } from '../requests/index.js';
import { fitsPartitionType } from '../tables/index.js';

/** A filter as SQL. It calls the column of the first condition `c0`, and so on. */
export interface SqlPredicate {
  readonly sql: string;
  /** The values of `$1`, `$2` and so on. Client strings are never interpolated into the SQL. */
  readonly parameters: readonly string[];
  /** The type in which the engine gets each column. It has the same bytes as the type of the column. */
  readonly types: readonly DataType[];
}

/** How the values of a column are compared. */
interface Domain {
  readonly type: DataType;
  /** Describes the expected literal, for error messages. */
  readonly expects: string;
  /** The literal as SQL; undefined if it does not belong to the domain. */
  sqlOf(literal: FilterLiteral, bind: (text: string) => string): string | undefined;
}

/** DuckDB's widest exact numbers. It would turn longer ones into doubles. */
const MAX_DIGITS = 38;
const NUMBER = /^([+-]?)(\d{1,100})(?:\.(\d{1,100}))?(?:[eE]([+-]?\d{1,3}))?$/;
const TIME = /^([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?$/;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[T ]([\d:.]+)(?:Z|([+-])(\d\d:\d\d))?)?$/;
const SECOND_NS = 1_000_000_000n;
const DAY_NS = 86_400n * SECOND_NS;
const MS_NS = 1_000_000n;

/**
 * Translates the conditions on `fields`, one for each. Integers, decimals, dates and times are compared as integers in
 * the unit of the column, so no implicit cast can round them.
 * Throws INVALID_ARGUMENT if a column cannot be compared with its literal.
 */
export function toSqlPredicate(conditions: readonly FilterCondition[], fields: readonly Field[]): SqlPredicate {
  const parameters: string[] = [];
  const bind = (text: string): string => `$${parameters.push(text)}::varchar`;
  const domains = fields.map(domainOf);
  const terms = conditions.map(({ operator, values }, index) => {
    const [field, domain, column] = [fields[index]!, domains[index]!, `c${index}`];
    if (domain === undefined) return 'false';
    const literals = values.map((value) => domain.sqlOf(value, bind) ?? refuse(field, domain, value));
    if (operator === 'in') return literals.length === 0 ? 'false' : `${column} in (${literals})`;
    if (operator === 'not in') return `${column} ${literals.length === 0 ? 'is not null' : `not in (${literals})`}`;
    const term = `${column} ${operator} ${literals[0]}`;
    // In SQL, NaN is the greatest number. In Arrow it has no order.
    return DataType.isFloat(valueType(field.type)) && operator.startsWith('>')
      ? `${term} and not isnan(${column})`
      : term;
  });
  return { sql: terms.join(' and '), parameters, types: fields.map(({ type }, index) => domains[index]?.type ?? type) };
}

/** Returns undefined for a column that is always null. */
function domainOf({ name, type }: Field): Domain | undefined {
  const values = valueType(type);
  if (DataType.isNull(values)) return undefined;
  if (DataType.isUtf8(values) || DataType.isLargeUtf8(values) || DataType.isUtf8View(values)) {
    return {
      type,
      expects: 'a text',
      sqlOf: (literal, bind) => (typeof literal === 'string' ? bind(literal) : undefined),
    };
  }
  if (DataType.isBool(values)) {
    return {
      type,
      expects: 'true or false',
      sqlOf: (literal) => (typeof literal === 'boolean' ? String(literal) : undefined),
    };
  }
  if (DataType.isFloat(values)) {
    return {
      type,
      expects: 'a number',
      sqlOf: (literal) => (NUMBER.test(String(literal)) ? `'${literal}'::double` : undefined),
    };
  }
  if (DataType.isInt(values)) return numbers(type, 0);
  if (DataType.isDecimal(type) && type.precision <= MAX_DIGITS) {
    return numbers(new Decimal(0, type.precision, type.bitWidth), type.scale);
  }
  const moment = 'a text such as "2024-05-01" or "2024-05-01T12:00:00Z"';
  if (DataType.isDate(type)) {
    return type.unit === DateUnit.DAY ? times(32, DAY_NS, moment, timestampNs) : times(64, MS_NS, moment, timestampNs);
  }
  if (DataType.isTimestamp(type)) return times(64, unitNs(type), moment, timestampNs);
  if (DataType.isTime(type)) return times(type.bitWidth, unitNs(type), 'a text such as "12:30:00"', timeNs);
  throw invalidRequestRefusal(`A filter cannot compare the column "${name}", which has the type ${type}`);
}

function valueType(type: DataType): DataType {
  return DataType.isDictionary(type) ? type.dictionary : type;
}

/**
 * The domain of a numeric column. Numeric strings are accepted too, because the directory `month=06` gives the number
 * 6.
 */
function numbers(type: DataType, scale: number): Domain {
  const sqlOf = (literal: FilterLiteral): string | undefined => {
    const [, sign, whole, fraction = '', exponent = '0'] = NUMBER.exec(String(literal)) ?? [];
    const shift = scale + Number(exponent) - fraction.length;
    if (whole === undefined || Math.abs(shift) > 2000) return undefined;
    const [digits, factor] = [BigInt(sign + whole + fraction), 10n ** BigInt(Math.abs(shift))];
    return shift >= 0 ? quotient(digits * factor, 1n) : quotient(digits, factor);
  };
  return { type, expects: `a number of at most ${MAX_DIGITS} digits`, sqlOf };
}

function times(bits: number, unit: bigint, expects: string, nsOf: (text: string) => bigint | undefined): Domain {
  const sqlOf = (literal: FilterLiteral): string | undefined => {
    const ns = typeof literal === 'string' ? nsOf(literal) : undefined;
    return ns === undefined ? undefined : quotient(ns, unit);
  };
  return { type: bits === 32 ? new Int32() : new Int64(), expects, sqlOf };
}

/** A quotient as SQL. All numbers between two integers compare alike with integers, so .5 stands for any fraction. */
function quotient(dividend: bigint, divisor: bigint): string | undefined {
  const size = dividend < 0n ? -dividend : dividend;
  const [whole, fraction] = [String(size / divisor), size % divisor === 0n ? '' : '5'];
  if (whole.length + fraction.length > MAX_DIGITS) return undefined;
  return `${dividend < 0n ? '-' : ''}${whole}${fraction && `.${fraction}`}`;
}

/** Arrow's units are seconds (0), milliseconds, microseconds and nanoseconds (3). */
function unitNs({ unit }: { readonly unit: number }): bigint {
  return SECOND_NS / 1000n ** BigInt(unit);
}

/** Nanoseconds since midnight. */
function timeNs(text: string): bigint | undefined {
  const [, hours, minutes, seconds = '0', fraction = ''] = TIME.exec(text) ?? [];
  if (hours === undefined) return undefined;
  return (
    BigInt(Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * SECOND_NS + BigInt(fraction.padEnd(9, '0'))
  );
}

/** Nanoseconds since 1970. A text without an offset is in UTC. */
function timestampNs(text: string): bigint | undefined {
  const [, day, time = '00:00', sign, offset = '00:00'] = TIMESTAMP.exec(text) ?? [];
  const [sinceMidnight, offsetNs] = [timeNs(time), timeNs(offset)];
  if (day === undefined || !fitsPartitionType('date', day) || sinceMidnight === undefined || offsetNs === undefined)
    return undefined;
  return BigInt(Date.parse(day)) * MS_NS + sinceMidnight + (sign === '-' ? offsetNs : -offsetNs);
}

function refuse({ name, type }: Field, { expects }: Domain, literal: FilterLiteral): never {
  const shown = typeof literal === 'string' ? JSON.stringify(literal) : literal;
  throw invalidRequestRefusal(
    `The column "${name}" has the type ${type}. It can be compared with ${expects}, but not with ${shown}`,
  );
}
