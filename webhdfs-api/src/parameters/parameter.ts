import { longOfNumber, numberOfLong } from '@rfs/base/bytes';
import { type Failure, isFailure } from '@rfs/base/failure';
import type { JavaPattern } from '@rfs/base/java-text';
import { failure } from '@rfs/protocol/exceptions';
import { type JavaIntegerType, parseJavaNumber } from './java-numbers.js';

/** The part of JSON Schema that describes parameters and replies. */
export interface JsonSchema {
  readonly type?: string;
  readonly format?: string;
  readonly enum?: readonly (string | null)[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly default?: string | number | boolean;
  readonly nullable?: boolean;
  readonly items?: JsonSchema;
  readonly additionalProperties?: JsonSchema;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
}

/** One query parameter of WebHDFS, like a class of org.apache.hadoop.hdfs.web.resources. */
export interface QueryParameterSpec<T> {
  /** The name in lower case. Requests may use upper and lower case. */
  readonly name: string;
  readonly help: string;
  /** The value when the parameter is missing or empty. */
  readonly fallback: T;
  readonly schema: JsonSchema;
  /** Returns the value, or IllegalArgumentException with the text of Apache's class. */
  parse(text: string): T | Failure;
  /** Returns the value of a parameter that may be given several times. */
  readonly parseAll?: ((texts: readonly string[]) => T | Failure) | undefined;
  /** Writes the value for a redirect. */
  format(value: T): string;
}

/** "null" means that a number was not given. */
const NULL = 'null';

function illegalArgument(message: string): Failure {
  return failure('IllegalArgumentException', message);
}

/** StringParam: accepts any text. */
export function stringParameter(name: string, help: string): QueryParameterSpec<string | undefined> {
  return {
    name,
    help,
    fallback: undefined,
    schema: { type: 'string' },
    parse: (input) => input,
    format: (value) => value ?? '',
  };
}

/** Several texts, each in a separate parameter. */
export function repeatedStringParameter(name: string, help: string): QueryParameterSpec<readonly string[]> {
  const parseAll = (input: readonly string[]): readonly string[] => input.filter((value) => value !== '');
  return {
    name,
    help,
    fallback: [],
    schema: { type: 'array', items: { type: 'string' } },
    parse: (input) => parseAll([input]),
    parseAll,
    format: (value) => value.join(','),
  };
}

/** A text that must match a pattern (StringParam.Domain). */
export function restrictToPattern(
  parameter: QueryParameterSpec<string | undefined>,
  pattern: JavaPattern,
): QueryParameterSpec<string | undefined> {
  return {
    ...parameter,
    schema: { type: 'string', pattern: pattern.whole.source },
    parse: (input) => {
      if (pattern.whole.test(input)) return input;
      return illegalArgument(`Invalid value: "${input}" does not belong to the domain ${pattern.text}`);
    },
  };
}

/** A text that is converted or refused when it is read. */
export function convertedStringParameter(
  name: string,
  help: string,
  convert: (text: string) => string | Failure,
): QueryParameterSpec<string | undefined> {
  return { ...stringParameter(name, help), parse: convert };
}

export interface NumberParameterOptions<T> {
  readonly type: JavaIntegerType;
  readonly radix?: 8 | 10;
  readonly minimum: number;
  readonly maximum?: number;
  readonly fallback: T;
}

/** ShortParam, IntegerParam or LongParam. Values beyond 2^53 are rounded; nothing in a file system is that large. */
export function numberParameter<T extends number | undefined>(
  name: string,
  help: string,
  { type, radix = 10, minimum, maximum, fallback }: NumberParameterOptions<T>,
): QueryParameterSpec<number | T> {
  const kind = type === 'short' ? 'short integer' : type === 'integer' ? 'integer' : 'long integer';
  const schema = {
    type: radix === 8 ? 'string' : 'integer',
    ...(radix === 8 ? { pattern: '^[0-7]+$' } : { format: type === 'long' ? 'int64' : 'int32', minimum }),
    ...(radix === 8 || maximum === undefined ? {} : { maximum }),
    ...(fallback === undefined ? {} : { default: fallback }),
  };
  return {
    name,
    help,
    fallback,
    schema,
    parse: (input) => {
      if (input === NULL) return fallback;
      const value = parseJavaNumber(input, type, radix);
      if (value === undefined) return illegalArgument(`Failed to parse "${input}" as a radix-${radix} ${kind}.`);
      const range = `Invalid parameter range: ${name} = ${value.toString(radix)}`;
      if (value < minimum) return illegalArgument(`${range} < ${minimum.toString(radix)}`);
      if (maximum !== undefined && value > maximum) return illegalArgument(`${range} > ${maximum.toString(radix)}`);
      return numberOfLong(value);
    },
    format: (value) => (value === undefined ? NULL : longOfNumber(value).toString(radix)),
  };
}

/** BooleanParam. */
export function booleanParameter(name: string, help: string, fallback: boolean): QueryParameterSpec<boolean> {
  return {
    name,
    help,
    fallback,
    schema: { type: 'boolean', default: fallback },
    parse: (input) => {
      const lower = input.toLowerCase();
      if (lower === 'true' || lower === 'false') return lower === 'true';
      return illegalArgument(`Failed to parse "${input}" to Boolean.`);
    },
    format: String,
  };
}

/** EnumSetParam: names of a Java enum, separated by commas, in upper or lower case. */
export function enumSetParameter<N extends string>(
  name: string,
  help: string,
  javaEnum: string,
  known: readonly N[],
): QueryParameterSpec<readonly N[]> {
  return {
    name,
    help,
    fallback: [],
    schema: { type: 'string' },
    parse: (input) => {
      const found = new Set<N>();
      for (const part of input.split(',')) {
        const upper = part.trim().toUpperCase() as N;
        if (!known.includes(upper)) return illegalArgument(`No enum constant ${javaEnum}.${upper}`);
        found.add(upper);
      }
      // A Java EnumSet always has the order of the enum.
      return known.filter((each) => found.has(each));
    },
    format: (value) => value.join(','),
  };
}

/** EnumParam: a single name of a Java enum. */
export function enumParameter<N extends string>(
  name: string,
  help: string,
  javaEnum: string,
  known: readonly N[],
): QueryParameterSpec<N | undefined> {
  const set = enumSetParameter(name, help, javaEnum, known);
  return {
    ...set,
    parseAll: undefined,
    fallback: undefined,
    schema: { type: 'string', enum: known },
    parse: (input) => {
      const found = set.parse(input);
      return isFailure(found) ? found : found[0];
    },
    format: (value) => value ?? '',
  };
}
