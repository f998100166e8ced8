import { inspect } from 'node:util';
import type { Abortable, Mode } from '../api/index.js';

interface OptionRule {
  readonly expected: string;
  accepts(value: unknown): boolean;
}

const BOOLEAN: OptionRule = { expected: 'a boolean', accepts: (value) => typeof value === 'boolean' };

/** Validation rules for options whose invalid values would otherwise be noticed only after a side effect, or never. */
const OPTION_RULES: Readonly<Record<string, OptionRule>> = {
  createParent: BOOLEAN,
  dereference: BOOLEAN,
  encoding: { expected: 'an encoding', accepts: (value) => Buffer.isEncoding(value as string) },
  errorOnExist: BOOLEAN,
  flush: BOOLEAN,
  force: BOOLEAN,
  highWaterMark: { expected: 'a number of bytes', accepts: (value) => Number.isInteger(value) && Number(value) >= 0 },
  newBlock: BOOLEAN,
  preserveTimestamps: BOOLEAN,
  recursive: BOOLEAN,
  // A signal of another realm, as in Jest, is no instance of AbortSignal.
  signal: { expected: 'an AbortSignal', accepts: (value) => 'aborted' in Object(value) },
};

/**
 * The options of `node:fs` that some calls of this client do not implement. Each maps to the only accepted value, which
 * is the one that matches the calls' actual behavior.
 */
const FIXED_OPTIONS: ReadonlyMap<string, unknown> = new Map(
  Object.entries({
    autoClose: true,
    bigint: false,
    emitClose: true,
    encoding: 'utf8',
    fd: undefined,
    flag: 'r',
    flags: 'r',
    flush: false,
    fs: undefined,
    persistent: true,
    recursive: false,
    start: undefined,
    throwIfNoEntry: true,
  }),
);

/** The error of Node.js for a wrong argument. `expected` continues "It must be". */
export function invalidArgument(name: string, value: unknown, expected: string): TypeError {
  const message = `The argument '${name}' must be ${expected}. Received ${inspect(value, { depth: 0 })}`;
  return Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_VALUE' });
}

/**
 * Returns the options of a call, without those that are null. Throws a TypeError for one that breaks its rule in `OPTION_RULES` or
 * `FIXED_OPTIONS`. Other names are ignored, as in `node:fs`: libraries pass their own options along.
 * @param known the names besides `signal`. If `encoding` is among them, a string stands for it
 */
export function checkOptions<T extends object>(
  given: T | BufferEncoding | null | undefined,
  known: readonly (keyof T & string)[] = [],
): Partial<T> {
  const names: readonly string[] = ['signal', ...known];
  const options = typeof given === 'string' && names.includes('encoding') ? { encoding: given } : (given ?? {});
  if (typeof options !== 'object') throw invalidArgument('options', given, 'an object');
  // As in `node:fs`, inherited options and getters count too.
  const entries = [...new Set([...names, ...FIXED_OPTIONS.keys()])]
    .map((name) => [name, Reflect.get(options, name)] as const)
    .filter(([, value]) => value !== undefined && value !== null);
  for (const [name, value] of entries) {
    if (names.includes(name)) {
      const rule = OPTION_RULES[name];
      if (rule?.accepts(value) === false) throw invalidArgument(name, value, rule.expected);
    } else if (FIXED_OPTIONS.has(name) && value !== FIXED_OPTIONS.get(name)) {
      throw invalidArgument(name, value, `${inspect(FIXED_OPTIONS.get(name))} in this call`);
    }
  }
  return Object.fromEntries(entries.filter(([name]) => names.includes(name))) as Partial<T>;
}

/** Like `checkOptions`, but an unknown name is refused. For the functions that `node:fs` does not have. */
export function checkOptionsStrictly<T extends object>(
  given: T | undefined,
  known: readonly (keyof T & string)[],
): Partial<T> {
  const options = checkOptions(given, known);
  const unknown = Object.entries(given ?? {}).find(([name, value]) => (value ?? null) !== null && !(name in options));
  if (unknown !== undefined) throw invalidArgument('options', unknown[0], `limited to signal, ${known.join(', ')}`);
  return options;
}

/** Like `checkOptions`, for a call that returns names. `encode` gives a name in the requested encoding, which may be `buffer`. */
export function checkNameOptions<T extends Abortable & { encoding?: BufferEncoding | 'buffer' | null | undefined }>(
  given: T | BufferEncoding | 'buffer' | null | undefined,
  known: readonly (keyof T & string)[] = [],
): Partial<T> & { encode(name: string): string | Buffer } {
  const all = (typeof given === 'string' ? { encoding: given } : given) as T | null | undefined;
  const asBuffer = all?.encoding === 'buffer';
  const options = checkOptions(asBuffer ? { ...all, encoding: null } : all, ['encoding', ...known]);
  const encoding = options.encoding as BufferEncoding | undefined;
  if (asBuffer) return { ...options, encode: (name) => Buffer.from(name) };
  return { ...options, encode: (name) => (encoding ? Buffer.from(name).toString(encoding) : name) };
}

/** Throws a TypeError unless `path` is a string without a NUL character. */
export function checkPath(name: string, path: string): void {
  if (typeof path !== 'string') throw invalidArgument(name, path, 'a string');
  if (path.includes('\0')) throw invalidArgument(name, path, 'a string without null bytes');
}

/** Returns a mode, which may be given as a string of octal digits. Throws a TypeError for anything else. */
export function checkMode(mode: Mode): number {
  return checkInteger(
    'mode',
    typeof mode === 'string' && /^[0-7]+$/.test(mode) ? Number.parseInt(mode, 8) : (mode as number),
  );
}

/** Returns `value`. Throws a TypeError unless it is an integer from `min` to `max`. */
export function checkInteger(name: string, value: number, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw invalidArgument(name, value, `an integer from ${min} to ${max}`);
}

/** The bytes of a string, or a view of the same memory. Throws a TypeError for anything else. */
export function toBytes(data: string | NodeJS.ArrayBufferView, encoding?: BufferEncoding): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, encoding);
  if (!ArrayBuffer.isView(data)) throw invalidArgument('data', data, 'a string, a Buffer, a TypedArray or a DataView');
  return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
}
