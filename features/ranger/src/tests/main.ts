import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { seededRandom } from '@rfs/base/system';
import { type AccessRequest, PolicyEngine } from '@rfs/namenode/policy-engine';
import { compileRangerPolicies, JsonObjectReader } from '../policies/index.js';
import { PolicyTestCaseGenerator, type RandomPolicyTestCase } from './random-cases.js';

// main.js SEED CASES ORACLE...: sends the same random requests to rfs's engine and to the oracle (RangerOracle.java).
const [seed, caseCount, program = '', ...words] = process.argv.slice(2);
const REQUESTS_PER_CASE = 300;
const SETTINGS = {
  clusterName: '',
  clusterType: '',
  isStrict: false,
  fallsBack: true,
  utcOffsetMs: 0,
  superUsers: [],
  superGroups: [],
};

const random = new PolicyTestCaseGenerator(seededRandom(Number(seed)));
const cases = Array.from({ length: Number(caseCount) }, () => random.next(REQUESTS_PER_CASE));
const input = cases.map((each) => JSON.stringify(each)).join('\n');
const lines = execFileSync(program, words, { input, encoding: 'utf8', maxBuffer: 1 << 30 }).split('\n');
const counts = { A: 0, D: 0, U: 0, documented: 0 };
for (const [at, each] of cases.entries()) {
  const engine = await engineOf(each);
  for (const [number, request] of each.requests.entries()) {
    const [ours, theirs] = [letterOf(engine, request), lines[at]?.[number]];
    const isSame = ours === theirs;
    assert.ok(
      isSame || isDocumented(engine, `${ours}${theirs}`),
      `seed ${seed}, case ${at}: rfs says ${ours} and Ranger ${theirs} to ${JSON.stringify(request)}`,
    );
    counts[isSame ? ours : 'documented']++;
  }
}
const { A, D, U, documented } = counts;
assert.ok(Math.min(A, D, U) > 20 * documented, `the cases prove little: ${JSON.stringify(counts)}`);
process.stdout.write(`${A} allowed, ${D} denied and ${U} undecided by both; ${documented} differ as documented\n`);

async function engineOf({ policies, roles, tags }: RandomPolicyTestCase): Promise<PolicyEngine> {
  const documents = { policies, roles, tags, users: {} };
  const settings = { ...SETTINGS, rangerGroups: 'none', convertsNames: true } as const;
  return new PolicyEngine(
    await compileRangerPolicies(async (kind) => new JsonObjectReader(documents[kind], kind), settings),
  );
}

function letterOf(engine: PolicyEngine, request: AccessRequest): 'A' | 'D' | 'U' {
  const verdict = engine.decide(request);
  if (verdict === undefined) return 'U';
  return verdict.allowed ? 'A' : 'D';
}

/**
 * rfs may only be stricter, and only where an override policy makes Ranger stop early (docs/secure/ranger.md).
 */
function isDocumented({ set }: PolicyEngine, letters: string): boolean {
  return letters === 'DA' && [...set.policies, ...set.tagPolicies].some(({ priority }) => priority > 0);
}
