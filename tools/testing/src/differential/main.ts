import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { DifferentialTester, formatResponseDifference } from './compare.js';
import { ComparedNamenode } from './compared-namenode.js';
import { arbitraryNamespaceCall } from './steps.js';

/**
 * Makes random calls of several users to two namenodes, rfs and Apache HDFS. Both must give the same answers. Each
 * difference is printed with a short list of calls that leads to it. The exit code is 1 if there was one.
 */
const { values } = parseArgs({
  options: {
    rpc: { type: 'string' },
    beside: { type: 'string' },
    runs: { type: 'string', default: '200' },
    steps: { type: 'string', default: '60' },
    seed: { type: 'string', default: '1' },
    /** Stop after this many differences. */
    most: { type: 'string', default: '10' },
    /** Calls to leave out: a regular expression that matches their names. */
    without: { type: 'string', default: '^$' },
  },
});
if (values.rpc === undefined || values.beside === undefined) {
  throw new Error('--rpc HOST:PORT and --beside HOST:PORT name the two namenodes');
}

/** How many runs go on at the same time, each in its own directory. */
const BESIDE_EACH_OTHER = 8;

const ours = new ComparedNamenode(values.rpc, 'rfs');
const theirs = new ComparedNamenode(values.beside, 'apache');
const comparison = new DifferentialTester(ours, theirs, `/run-${values.seed}-${process.pid}`);
const left = new RegExp(values.without);
const anySteps = fc.array(
  arbitraryNamespaceCall.filter((step) => !left.test(step.name)),
  { minLength: 1, maxLength: Number(values.steps), size: 'max' },
);
const runs = await fc.sample(anySteps, { numRuns: Number(values.runs), seed: Number(values.seed) });
const most = Number(values.most);
const found = new Set<string>();

/** Does one run after another until none is left. Repeats each run until it shows no new difference. */
async function compareRuns(): Promise<void> {
  for (let steps = runs.pop(); steps !== undefined; steps = runs.pop()) {
    for (;;) {
      const difference = await comparison.find(steps, (kind) => !found.has(kind));
      if (difference === undefined || found.size >= most) break;
      if (found.has(difference.kind)) continue;
      found.add(difference.kind);
      const least = await comparison.shrink(difference);
      process.stdout.write(`${formatResponseDifference(least)}\n`);
    }
  }
}

await Promise.all(Array.from({ length: BESIDE_EACH_OTHER }, compareRuns));
ours.close();
theirs.close();
process.stdout.write(`${values.runs} runs of up to ${values.steps} calls: ${found.size} answers differ\n`);
process.exitCode = found.size > 0 ? 1 : 0;
