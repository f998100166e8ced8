// The authorization matrix: every way to read or change data or metadata, against every way to deny it.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { until } from '../cluster/index.js';
import type { AccessResult, AccessRight } from './access-result.fixture.js';
import type { AuthzCase, AuthzCases } from './case.fixture.js';
import {
  ACCESS_DENIAL_METHODS,
  type AuthorizationMode,
  type AuthzDenialMechanism,
  allRangerTestPolicies,
  shallowAndDeepPaths,
  UNPROTECTED_TREE_PREFIX,
} from './denial-methods.fixture.js';
import { FEATURE_AUTHZ_CASES } from './features.fixture.js';
import { FLIGHT_ACTION_AUTHZ_CASES, FLIGHT_AUTHZ_CASES, FLIGHT_NAMESPACE_AUTHZ_CASES } from './flight.fixture.js';
import { AuthzHarness } from './harness.fixture.js';
import { ROUTE_AUTHZ_CASES, WEBHDFS_AUTHZ_CASES } from './http.fixture.js';
import { MOUNT_AUTHZ_CASES } from './mount.fixture.js';
import { AUTHZ_CALLER_CONTEXT, RPC_AUTHZ_CASES, RPC_VARIANT_AUTHZ_CASES } from './rpc.fixture.js';
import { ANONYMOUS_S3_AUTHZ_CASES, S3_AUTHZ_CASES } from './s3.fixture.js';
import {
  captureTreeState,
  createProtectedTree,
  KNOWN_SNAPSHOT_NAME,
  type ProtectedTree,
  REQUIRED_RIGHT_BY_SECRET,
} from './tree.fixture.js';

const PROTOCOLS: Readonly<Record<string, AuthzCases>> = {
  RPC: { ...RPC_AUTHZ_CASES, ...RPC_VARIANT_AUTHZ_CASES },
  WebHDFS: WEBHDFS_AUTHZ_CASES,
  HTTP: { ...ROUTE_AUTHZ_CASES, ...FEATURE_AUTHZ_CASES },
  S3: S3_AUTHZ_CASES,
  'anonymous S3': ANONYMOUS_S3_AUTHZ_CASES,
  mount: MOUNT_AUTHZ_CASES,
  Flight: FLIGHT_AUTHZ_CASES,
  'Flight action': FLIGHT_ACTION_AUTHZ_CASES,
  'Flight table': FLIGHT_NAMESPACE_AUTHZ_CASES,
};

interface NamedRow extends AuthzCase {
  readonly protocol: string;
  readonly name: string;
}

const ROWS: readonly NamedRow[] = Object.entries(PROTOCOLS).flatMap(([protocol, rows]) =>
  Object.entries(rows).flatMap(([name, row]) =>
    typeof row === 'string' ? [] : [{ ...row, protocol, name: `${protocol} ${name}` }],
  ),
);

/** Declares the tests of one regime. Each reports all its wrong cells at once. */
export function describeAuthorizationMatrix(regime: AuthorizationMode, nameservices: number): void {
  describe(`authorization by ${regime}, with ${nameservices === 1 ? 'one nameservice' : 'a federation'}`, () => {
    let harness: AuthzHarness;
    before(async () => {
      harness = await AuthzHarness.start({
        nameservices,
        policies: regime === 'modes' ? undefined : allRangerTestPolicies(),
        fallsBack: regime === 'policies with the fallback',
        publicBuckets: ['deep', UNPROTECTED_TREE_PREFIX, ...ACCESS_DENIAL_METHODS.map(({ name }) => name)],
      });
    });
    after(() => harness.stop());

    test('a permitted user makes each read, and finds the secrets', async () => {
      for (const dir of shallowAndDeepPaths(UNPROTECTED_TREE_PREFIX)) {
        const tree = await createProtectedTree(harness, dir, { writer: harness.user });
        assert.deepEqual(
          await checkPermitted(
            harness,
            (row) => !row.changes && appliesTo(row, tree),
            async () => tree,
          ),
          [],
        );
      }
    });
    for (const column of ACCESS_DENIAL_METHODS) {
      const denied = column.denies[regime];
      for (const dir of denied === undefined ? [] : shallowAndDeepPaths(column.name)) {
        test(`${dir} is protected`, async () => {
          await checkColumn(harness, regime, column, dir, denied ?? []);
        });
      }
    }
    // Each change needs a new tree, and the requests are the same in a federation.
    if (nameservices > 1) return;
    test('a permitted user makes each change', async () => {
      let count = 0;
      const freshTree = () =>
        createProtectedTree(harness, `/${UNPROTECTED_TREE_PREFIX}-${++count}`, { writer: harness.user });
      assert.deepEqual(await checkPermitted(harness, (row) => row.changes, freshTree), []);
    });
  });
}

function appliesTo(row: AuthzCase, tree: ProtectedTree): boolean {
  return tree.isBucket || !row.needsBucket;
}

/** The control for the denied cells: it shows that their requests are valid. Returns what is wrong. */
async function checkPermitted(
  harness: AuthzHarness,
  isChosen: (row: AuthzCase) => boolean,
  treeFor: () => Promise<ProtectedTree>,
) {
  const wrong: string[] = [];
  for (const row of ROWS.filter(isChosen)) {
    const tree = await treeFor();
    const { outcome, text } = await row.run(harness, tree);
    if (outcome !== 'done') wrong.push(`${row.name}: ${outcome} ${text}`);
    else if (row.shows !== undefined && !text.includes(tree.secrets[row.shows]))
      wrong.push(`${row.name} does not show the ${row.shows}`);
  }
  return wrong;
}

/** Runs all rows against a protected tree. None may succeed without the right that it needs, show a secret, or change the tree. */
async function checkColumn(
  harness: AuthzHarness,
  regime: AuthorizationMode,
  { protect }: AuthzDenialMechanism,
  dir: string,
  denied: readonly AccessRight[],
) {
  const tree = await createProtectedTree(harness, dir, { writer: harness.admin, protect });
  // The protocols that take any path are also tried with the other names of the deep directory.
  const byId = `/.reserved/.inodes/${tree.dirId}`;
  const names = [byId, `/.reserved/raw${dir}`, `${dir}/.snapshot/${KNOWN_SNAPSHOT_NAME}`];
  const aliases: Readonly<Record<string, readonly string[]>> = { RPC: names, WebHDFS: names, HTTP: [byId] };
  const isAudited = regime !== 'modes';
  const wrong: string[] = [];
  const state = await captureTreeState(harness, tree);
  for (const row of ROWS.filter((each) => appliesTo(each, tree) && (isAudited || !each.needsPolicies))) {
    const mustRefuse = row.needs !== undefined && denied.includes(row.needs);
    if (row.changes && row.needs !== undefined && !mustRefuse) continue;
    const denialsBefore = isAudited ? harness.denials().length : 0;
    const answer = await row.run(harness, tree);
    wrong.push(...leaksIn(answer, tree, denied).map((secret) => `${row.name} shows the ${secret}`));
    if (mustRefuse && answer.outcome !== 'denied') wrong.push(`${row.name} is not denied: ${answer.outcome}`);
    else if (mustRefuse && isAudited)
      await awaitDenial(harness, row, denialsBefore).catch((error) => wrong.push(error.message));
    for (const alias of tree.isBucket ? [] : (aliases[row.protocol] ?? [])) {
      let usesId = false;
      const other = await row.run(harness, {
        ...tree,
        get dir() {
          usesId = alias === byId;
          return alias;
        },
      });
      wrong.push(...leaksIn(other, tree, denied).map((secret) => `${row.name} at ${alias} shows the ${secret}`));
      if (usesId && other.outcome === 'denied' && other.text.includes(dir))
        wrong.push(`${row.name} at ${alias} names the directory`);
      if (mustRefuse && other.outcome === 'done') wrong.push(`${row.name} at ${alias} succeeds`);
    }
  }
  assert.deepEqual({ wrong, state: await captureTreeState(harness, tree) }, { wrong: [], state });
}

function leaksIn({ text }: AccessResult, { secrets }: ProtectedTree, denied: readonly AccessRight[]): string[] {
  const kinds = Object.keys(secrets) as (keyof ProtectedTree['secrets'])[];
  return kinds.filter((kind) => denied.includes(REQUIRED_RIGHT_BY_SECRET[kind]) && text.includes(secrets[kind]));
}

/** Waits until the audit log has a new denial. That of a plain RPC call must have its caller context. */
function awaitDenial(harness: AuthzHarness, { name, protocol }: NamedRow, skipped: number): Promise<void> {
  const hasContext = protocol === 'RPC' && name !== 'RPC rfsPublish';
  return until(`the audit log has the denial of ${name}`, () =>
    harness
      .denials()
      .slice(skipped)
      .some(({ reqData }) => !hasContext || reqData === AUTHZ_CALLER_CONTEXT),
  );
}
