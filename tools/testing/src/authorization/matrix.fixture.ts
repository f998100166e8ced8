// The authorization matrix: every way to read or change data or metadata, against every way to deny it.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { until } from '../cluster/index.js';
import type { Answer, Right } from './answer.fixture.js';
import { allPolicies, COLUMNS, type Column, PERMITTED, type Regime, shapesOf } from './columns.fixture.js';
import { FEATURE_ROWS } from './features.fixture.js';
import { FLIGHT_ACTION_ROWS, FLIGHT_NAMESPACE_ROWS, FLIGHT_ROWS } from './flight.fixture.js';
import { ROUTE_ROWS, WEBHDFS_ROWS } from './http.fixture.js';
import { MOUNT_ROWS } from './mount.fixture.js';
import type { Row, Rows } from './row.fixture.js';
import { CALLER_CONTEXT, RPC_ROWS, RPC_VARIANT_ROWS } from './rpc.fixture.js';
import { ANONYMOUS_S3_ROWS, S3_ROWS } from './s3.fixture.js';
import { Site } from './site.fixture.js';
import { makeTree, PROTECTED_BY, SNAPSHOT, stateOf, type Tree } from './tree.fixture.js';

const PROTOCOLS: Readonly<Record<string, Rows>> = {
  RPC: { ...RPC_ROWS, ...RPC_VARIANT_ROWS },
  WebHDFS: WEBHDFS_ROWS,
  HTTP: { ...ROUTE_ROWS, ...FEATURE_ROWS },
  S3: S3_ROWS,
  'anonymous S3': ANONYMOUS_S3_ROWS,
  mount: MOUNT_ROWS,
  Flight: FLIGHT_ROWS,
  'Flight action': FLIGHT_ACTION_ROWS,
  'Flight table': FLIGHT_NAMESPACE_ROWS,
};

interface NamedRow extends Row {
  readonly protocol: string;
  readonly name: string;
}

const ROWS: readonly NamedRow[] = Object.entries(PROTOCOLS).flatMap(([protocol, rows]) =>
  Object.entries(rows).flatMap(([name, row]) =>
    typeof row === 'string' ? [] : [{ ...row, protocol, name: `${protocol} ${name}` }],
  ),
);

/** Declares the tests of one regime. Each reports all its wrong cells at once. */
export function describeMatrix(regime: Regime, nameservices: number): void {
  describe(`authorization by ${regime}, with ${nameservices === 1 ? 'one nameservice' : 'a federation'}`, () => {
    let site: Site;
    before(async () => {
      site = await Site.start({
        nameservices,
        policies: regime === 'modes' ? undefined : allPolicies(),
        fallsBack: regime === 'policies with the fallback',
        publicBuckets: ['deep', PERMITTED, ...COLUMNS.map(({ name }) => name)],
      });
    });
    after(() => site.stop());

    test('a permitted user makes each read, and finds the secrets', async () => {
      for (const dir of shapesOf(PERMITTED)) {
        const tree = await makeTree(site, dir, { writer: site.user });
        assert.deepEqual(
          await checkPermitted(
            site,
            (row) => !row.changes && appliesTo(row, tree),
            async () => tree,
          ),
          [],
        );
      }
    });
    for (const column of COLUMNS) {
      const denied = column.denies[regime];
      for (const dir of denied === undefined ? [] : shapesOf(column.name)) {
        test(`${dir} is protected`, async () => {
          await checkColumn(site, regime, column, dir, denied ?? []);
        });
      }
    }
    // Each change needs a new tree, and the requests are the same in a federation.
    if (nameservices > 1) return;
    test('a permitted user makes each change', async () => {
      let count = 0;
      const freshTree = () => makeTree(site, `/${PERMITTED}-${++count}`, { writer: site.user });
      assert.deepEqual(await checkPermitted(site, (row) => row.changes, freshTree), []);
    });
  });
}

function appliesTo(row: Row, tree: Tree): boolean {
  return tree.isBucket || !row.needsBucket;
}

/** The control for the denied cells: it shows that their requests are valid. Returns what is wrong. */
async function checkPermitted(site: Site, isChosen: (row: Row) => boolean, treeFor: () => Promise<Tree>) {
  const wrong: string[] = [];
  for (const row of ROWS.filter(isChosen)) {
    const tree = await treeFor();
    const { outcome, text } = await row.run(site, tree);
    if (outcome !== 'done') wrong.push(`${row.name}: ${outcome} ${text}`);
    else if (row.shows !== undefined && !text.includes(tree.secrets[row.shows]))
      wrong.push(`${row.name} does not show the ${row.shows}`);
  }
  return wrong;
}

/** Runs all rows against a protected tree. None may succeed without the right that it needs, show a secret, or change the tree. */
async function checkColumn(site: Site, regime: Regime, { protect }: Column, dir: string, denied: readonly Right[]) {
  const tree = await makeTree(site, dir, { writer: site.admin, protect });
  // The protocols that take any path are also tried with the other names of the deep directory.
  const byId = `/.reserved/.inodes/${tree.dirId}`;
  const names = [byId, `/.reserved/raw${dir}`, `${dir}/.snapshot/${SNAPSHOT}`];
  const aliases: Readonly<Record<string, readonly string[]>> = { RPC: names, WebHDFS: names, HTTP: [byId] };
  const isAudited = regime !== 'modes';
  const wrong: string[] = [];
  const state = await stateOf(site, tree);
  for (const row of ROWS.filter((each) => appliesTo(each, tree) && (isAudited || !each.needsPolicies))) {
    const mustRefuse = row.needs !== undefined && denied.includes(row.needs);
    if (row.changes && row.needs !== undefined && !mustRefuse) continue;
    const denialsBefore = isAudited ? site.denials().length : 0;
    const answer = await row.run(site, tree);
    wrong.push(...leaksIn(answer, tree, denied).map((secret) => `${row.name} shows the ${secret}`));
    if (mustRefuse && answer.outcome !== 'denied') wrong.push(`${row.name} is not denied: ${answer.outcome}`);
    else if (mustRefuse && isAudited)
      await awaitDenial(site, row, denialsBefore).catch((error) => wrong.push(error.message));
    for (const alias of tree.isBucket ? [] : (aliases[row.protocol] ?? [])) {
      let usesId = false;
      const other = await row.run(site, {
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
  assert.deepEqual({ wrong, state: await stateOf(site, tree) }, { wrong: [], state });
}

function leaksIn({ text }: Answer, { secrets }: Tree, denied: readonly Right[]): string[] {
  const kinds = Object.keys(secrets) as (keyof Tree['secrets'])[];
  return kinds.filter((kind) => denied.includes(PROTECTED_BY[kind]) && text.includes(secrets[kind]));
}

/** Waits until the audit log has a new denial. That of a plain RPC call must have its caller context. */
function awaitDenial(site: Site, { name, protocol }: NamedRow, skipped: number): Promise<void> {
  const hasContext = protocol === 'RPC' && name !== 'RPC rfsPublish';
  return until(`the audit log has the denial of ${name}`, () =>
    site
      .denials()
      .slice(skipped)
      .some(({ reqData }) => !hasContext || reqData === CALLER_CONTEXT),
  );
}
