// The vocabulary of the authorization matrix (docs/guides/development/testing.md#the-authorization-matrix).
import type { Site } from './site.fixture.js';
import type { Tree } from './tree.fixture.js';

/**
 * The right that a request needs, or that a secret is protected by.
 * - `status`: to traverse to an entry. For a change, also to own it.
 * - `file`: to read or write the file.
 * - `directory`: to list or change the directory.
 */
export type Right = 'status' | 'file' | 'directory';

export interface Answer {
  /** `done`, `denied`, or a description of any other error. */
  readonly outcome: string;
  /** Every field of the response. */
  readonly text: string;
}

/** One way to read or change data or metadata. */
export interface Row {
  /** Undefined for a request that is answered in any case, and must leave out what the caller may not see. */
  readonly needs: Right | undefined;
  readonly changes: boolean;
  /** The secret that a permitted caller finds in the response. It proves that a leak would be noticed. */
  readonly shows?: keyof Tree['secrets'] | undefined;
  /** The request is about an S3 bucket, so it applies only where the protected directory is one. */
  readonly needsBucket?: boolean;
  /** The request is checked only in a cluster with policies. */
  readonly needsPolicies?: boolean;
  /** Makes the request as the user under test. */
  run(site: Site, tree: Tree): Promise<Answer>;
}

/** The reasons why an endpoint has no row. */
export const NO_FILE = 'It neither reads nor changes a file or a directory';
export const ADMINISTRATORS = 'Ordinary users are refused, which rights.it.test.ts or http-rights.slow.test.ts checks';

/** The rows of one protocol, by the names in its declarations. */
export type Rows<Name extends string = string> = Readonly<Record<Name, Row | string>>;

/** Builders of rows, for a protocol whose requests `send` makes. */
export function rowsOf<Request>(send: (site: Site, request: Request, tree: Tree) => Promise<Answer>) {
  type Make = (tree: Tree) => Request;
  const row = (needs: Right | undefined, changes: boolean, make: Make, shows?: Row['shows']): Row => ({
    needs,
    changes,
    shows,
    run: (site, tree) => send(site, make(tree), tree),
  });
  return {
    read: (needs: Right, make: Make, shows?: Row['shows']) => row(needs, false, make, shows),
    change: (needs: Right, make: Make) => row(needs, true, make),
    filtered: (make: Make, shows?: Row['shows']) => row(undefined, false, make, shows),
  };
}

/** All fields of a value, with bytes as text. */
export function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  return typeof value === 'object' && value !== null ? Object.values(value).map(textOf).join(' ') : String(value);
}

/** The answer for a call that throws its errors. */
export function answerOf(call: Promise<unknown>, isDenial: (error: Error) => boolean): Promise<Answer> {
  return call.then(
    (result) => ({ outcome: 'done', text: textOf(result) }),
    (error: Error) => ({ outcome: isDenial(error) ? 'denied' : String(error), text: error.message }),
  );
}
