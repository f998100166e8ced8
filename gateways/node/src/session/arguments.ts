import { inspect } from 'node:util';

interface OptionRule {
  readonly expected: string;
  accepts(value: unknown): boolean;
}

const BOOLEAN: OptionRule = { expected: 'a boolean', accepts: (value) => typeof value === 'boolean' };

/** The options with which a call would already have changed something when a wrong value is noticed, if it ever is. */
const OPTION_RULES: Readonly<Record<string, OptionRule>> = {
  createParent: BOOLEAN,
  encoding: { expected: 'an encoding', accepts: (value) => Buffer.isEncoding(value as string) },
  flush: BOOLEAN,
  force: BOOLEAN,
  highWaterMark: { expected: 'a number of bytes', accepts: (value) => Number.isInteger(value) && Number(value) >= 0 },
  newBlock: BOOLEAN,
  recursive: BOOLEAN,
  // A signal of another realm, as in Jest, is no instance of AbortSignal.
  signal: { expected: 'an AbortSignal', accepts: (value) => 'aborted' in Object(value) },
};

/** The error of Node.js for a wrong argument. `expected` continues "It must be". */
export function invalidArgument(name: string, value: unknown, expected: string): TypeError {
  const message = `The argument '${name}' must be ${expected}. Received ${inspect(value, { depth: 0 })}`;
  return Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_VALUE' });
}

/**
 * Returns the options of a call, without those that are null. Throws a TypeError for one that is not known, so that none is
 * silently ignored, and for one that breaks its rule in `OPTION_RULES`.
 * @param known the names besides `signal`. If `encoding` is among them, a string stands for it
 */
export function checkOptions<T extends object>(
  given: T | BufferEncoding | null | undefined,
  known: readonly (keyof T & string)[] = [],
): Partial<T> {
  const names: readonly string[] = ['signal', ...known];
  const options = typeof given === 'string' && names.includes('encoding') ? { encoding: given } : (given ?? {});
  if (typeof options !== 'object') throw invalidArgument('options', given, 'an object');
  const entries = Object.entries(options).filter(([, value]) => value !== undefined && value !== null);
  for (const [name, value] of entries) {
    if (!names.includes(name)) throw invalidArgument('options', name, `limited to ${names.join(', ')}`);
    const rule = OPTION_RULES[name];
    if (rule?.accepts(value) === false) throw invalidArgument(name, value, rule.expected);
  }
  return Object.fromEntries(entries) as Partial<T>;
}

/** Returns `value`. Throws a TypeError unless it is an integer from `min` to `max`. */
export function checkInteger(name: string, value: number, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw invalidArgument(name, value, `an integer from ${min} to ${max}`);
}

/** The bytes of a string, or a view of the same memory. Throws a TypeError for anything else. */
export function bytesOf(data: string | NodeJS.ArrayBufferView, encoding?: BufferEncoding): Uint8Array {
  if (typeof data === 'string') return Buffer.from(data, encoding);
  if (!ArrayBuffer.isView(data)) throw invalidArgument('data', data, 'a string, a Buffer, a TypedArray or a DataView');
  return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
}
