// The vocabulary of the authorization matrix (docs/contributing/testing.md#the-authorization-matrix).
import type { AccessResult, AccessRight } from './access-result.fixture.js';
import type { AuthzHarness } from './harness.fixture.js';
import type { ProtectedTree } from './tree.fixture.js';

/** One way to read or change data or metadata. */
export interface AuthzCase {
  /** Undefined for a request that is answered in any case, and must leave out what the caller may not see. */
  readonly needs: AccessRight | undefined;
  readonly changes: boolean;
  /** The secret that a permitted caller finds in the response. It proves that a leak would be noticed. */
  readonly shows?: keyof ProtectedTree['secrets'] | undefined;
  /** The request is about an S3 bucket, so it applies only where the protected directory is one. */
  readonly needsBucket?: boolean;
  /** The request is checked only in a cluster with policies. */
  readonly needsPolicies?: boolean;
  /** Makes the request as the user under test. */
  run(harness: AuthzHarness, tree: ProtectedTree): Promise<AccessResult>;
}

/** The reasons why an endpoint has no row. */
export const EXEMPT_NO_FILE_ACCESS = 'It neither reads nor changes a file or a directory';
export const EXEMPT_ADMIN_ONLY =
  'Ordinary users are refused, which rights.ci.test.ts or http-rights.slow.test.ts checks';

/** The rows of one protocol, by the names in its declarations. */
export type AuthzCases<Name extends string = string> = Readonly<Record<Name, AuthzCase | string>>;

/** Builders of rows, for a protocol whose requests `send` makes. */
export function createAuthzCaseBuilders<Request>(
  send: (harness: AuthzHarness, request: Request, tree: ProtectedTree) => Promise<AccessResult>,
) {
  type Make = (tree: ProtectedTree) => Request;
  const row = (
    needs: AccessRight | undefined,
    changes: boolean,
    make: Make,
    shows?: AuthzCase['shows'],
  ): AuthzCase => ({
    needs,
    changes,
    shows,
    run: (harness, tree) => send(harness, make(tree), tree),
  });
  return {
    read: (needs: AccessRight, make: Make, shows?: AuthzCase['shows']) => row(needs, false, make, shows),
    change: (needs: AccessRight, make: Make) => row(needs, true, make),
    filtered: (make: Make, shows?: AuthzCase['shows']) => row(undefined, false, make, shows),
  };
}
