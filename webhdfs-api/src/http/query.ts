import { addToMultimap } from '@rfs/base/collections';
import { type Failure, isFailure } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  datanodeOnlyParameters,
  type HttpMethod,
  OP_PARAMETER_INDEX,
  parameters,
  parametersByMethod,
  type QueryParameterSpec,
  restrictToPattern,
  type ValidationPatterns,
} from '../parameters/index.js';

/** The parameters of one request, after they were checked and parsed. */
export class ParsedQuery {
  private readonly values: ReadonlyMap<string, unknown>;

  constructor(values: ReadonlyMap<string, unknown>) {
    this.values = values;
  }

  /** The value, or the default of the parameter. */
  get<T>(parameter: QueryParameterSpec<T>): T {
    const value = this.values.get(parameter.name);
    return value === undefined ? parameter.fallback : (value as T);
  }

  /** False when the parameter is missing or empty, or when it is a number with the value "null". */
  has({ name }: QueryParameterSpec<unknown>): boolean {
    return this.values.has(name);
  }
}

/** The parameters of a request, by their names in lower case. For most parameters only the first value counts. */
export type RawQueryParameters = ReadonlyMap<string, readonly string[]>;

/** Splits the `name=value` pairs of a request. Undefined when they are badly encoded. */
export function parseQueryString(query: string): RawQueryParameters | undefined {
  const found = new Map<string, string[]>();
  if (query === '') return found;
  for (const pair of query.split('&')) {
    const at = pair.indexOf('=');
    const name = decodeForm(at < 0 ? pair : pair.slice(0, at))?.toLowerCase();
    const value = at < 0 ? '' : decodeForm(pair.slice(at + 1));
    if (name === undefined || value === undefined) return undefined;
    if (name === '') continue;
    addToMultimap(found, name, value);
  }
  return found;
}

/**
 * Decodes a percent-encoded path as UTF-8. Invalid bytes become U+FFFD, as in Java. Undefined when two hexadecimal
 * digits do not follow a %.
 */
export function decodePercent(encoded: string): string | undefined {
  if (!encoded.includes('%')) return encoded;
  try {
    return decodeURIComponent(encoded);
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    return decodeBytes(encoded);
  }
}

function decodeBytes(encoded: string): string | undefined {
  if (/%(?![0-9a-fA-F]{2})/.test(encoded)) return undefined;
  const latin = Buffer.from(encoded, 'utf8').toString('latin1');
  const bytes = latin.replace(/%([0-9a-fA-F]{2})/g, (_match, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return Buffer.from(bytes, 'latin1').toString('utf8');
}

/** Decodes the text of a parameter. Unlike a path, it must be valid UTF-8. */
function decodeForm(encoded: string): string | undefined {
  const text = encoded.includes('+') ? encoded.replaceAll('+', ' ') : encoded;
  if (!text.includes('%')) return text;
  try {
    return decodeURIComponent(text);
  } catch (error) {
    if (!(error instanceof URIError)) throw error;
    return undefined;
  }
}

/** The parameters of a method by name, each with its position in the signature. */
type ParameterPositions = ReadonlyMap<
  string,
  { readonly index: number; readonly parameter: QueryParameterSpec<unknown> }
>;

/**
 * Checks parameters in the order of Apache's method signatures. It always checks all of them, whatever the operation
 * is.
 */
export class QueryValidator {
  private readonly positions: Readonly<Record<HttpMethod, ParameterPositions>>;

  constructor({ user, acl }: ValidationPatterns) {
    const configured = new Map<string, QueryParameterSpec<unknown>>(
      [restrictToPattern(parameters.user, user), restrictToPattern(parameters.aclSpec, acl)].map((parameter) => [
        parameter.name,
        parameter,
      ]),
    );
    const positionsOf = (method: HttpMethod): ParameterPositions =>
      new Map(
        [...parametersByMethod[method], ...datanodeOnlyParameters].map((parameter, index) => [
          parameter.name,
          { index, parameter: configured.get(parameter.name) ?? parameter },
        ]),
      );
    this.positions = {
      GET: positionsOf('GET'),
      PUT: positionsOf('PUT'),
      POST: positionsOf('POST'),
      DELETE: positionsOf('DELETE'),
    };
  }

  /**
   * Reads the given parameters. A wrong value gives IllegalArgumentException. If there are several, the one that comes
   * first in the signature is reported. `opFailure` is reported when it comes before that one.
   */
  validate(
    method: HttpMethod,
    rawParameters: RawQueryParameters,
    opFailure: Failure | undefined,
  ): ParsedQuery | Failure {
    const positions = this.positions[method];
    const values = new Map<string, unknown>();
    let firstInvalidIndex = opFailure === undefined ? Number.POSITIVE_INFINITY : OP_PARAMETER_INDEX - 0.5;
    let refusal = opFailure;
    for (const [name, texts] of rawParameters) {
      const position = positions.get(name);
      if (position === undefined || texts[0] === '') continue;
      const { parameter } = position;
      const parsed = parameter.parseAll === undefined ? parameter.parse(texts[0] as string) : parameter.parseAll(texts);
      if (!isFailure(parsed)) {
        if (parsed !== undefined) values.set(name, parsed);
      } else if (position.index < firstInvalidIndex) {
        firstInvalidIndex = position.index;
        refusal = invalidParameterFailure(name, parsed.message);
      }
    }
    return refusal ?? new ParsedQuery(values);
  }
}

/** The text by which Hadoop's client recognizes that a server does not know an operation. */
export function invalidParameterFailure(name: string, reason: string): Failure {
  return failure('IllegalArgumentException', `Invalid value for webhdfs parameter "${name}": ${reason}`);
}
