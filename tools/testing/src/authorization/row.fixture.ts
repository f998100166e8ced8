// The vocabulary of the authorization matrix (docs/guides/development/testing.md#the-authorization-matrix).
import type { Answer, Right } from './answer.fixture.js';
import type { Site } from './site.fixture.js';
import type { Tree } from './tree.fixture.js';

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
export const ADMINISTRATORS = 'Ordinary users are refused, which rights.ci.test.ts or http-rights.slow.test.ts checks';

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
