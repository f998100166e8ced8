/**
 * The right that a request needs, or that a secret is protected by.
 * - `status`: to traverse to an entry. For a change, also to own it.
 * - `file`: to read or write the file.
 * - `directory`: to list or change the directory.
 */
export type AccessRight = 'status' | 'file' | 'directory';

export interface AccessResult {
  /** `done`, `denied`, or a description of any other error. */
  readonly outcome: string;
  /** Every field of the response. */
  readonly text: string;
}

/** All fields of a value, with bytes as text. */
export function stringifyAllFields(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  return typeof value === 'object' && value !== null
    ? Object.values(value).map(stringifyAllFields).join(' ')
    : String(value);
}

/** The answer for a call that throws its errors. */
export function captureAccessResult(
  call: Promise<unknown>,
  isDenial: (error: Error) => boolean,
): Promise<AccessResult> {
  return call.then(
    (result) => ({ outcome: 'done', text: stringifyAllFields(result) }),
    (error: Error) => ({ outcome: isDenial(error) ? 'denied' : String(error), text: error.message }),
  );
}
