import { inspect } from 'node:util';

/** The error of Node.js for a wrong argument. `expected` continues "It must be". */
export function invalidArgument(name: string, value: unknown, expected: string): TypeError {
  const message = `The argument '${name}' must be ${expected}. Received ${inspect(value, { depth: 0 })}`;
  return Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_VALUE' });
}

/**
 * Returns the options of a call. Throws a TypeError for one that is set and not known, so that none is silently ignored.
 * @param known the names besides `signal`. If `encoding` is among them, a string stands for it
 */
export function checkOptions<T extends object>(
  given: T | BufferEncoding | null | undefined,
  known: readonly (keyof T & string)[] = [],
): Partial<T> {
  const names: readonly string[] = ['signal', ...known];
  const options = typeof given === 'string' && names.includes('encoding') ? { encoding: given } : (given ?? {});
  if (typeof options !== 'object') throw invalidArgument('options', given, 'an object');
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || value === null) continue;
    if (!names.includes(name)) throw invalidArgument('options', name, `limited to ${names.join(', ')}`);
    if (name === 'encoding' && !Buffer.isEncoding(value as string)) throw invalidArgument(name, value, 'an encoding');
  }
  return options as Partial<T>;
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
