// The interface of tools/testing/run.sh to the record of test results:
//   fingerprint                   prints the fingerprint of the code; fails if the code has uncommitted changes
//   passed                        prints the runs that have passed on this code
//   add FINGERPRINT RUN RESULT    records a result, with the lines of the standard input as its notes
//   summary                       describes the runs that the standard input names
import { text } from 'node:stream/consumers';
import { ReleaseError, ROOT, runProgram } from '../project.js';
import { RESULTS, TestRecord } from './index.js';

const inputLines = async (): Promise<string[]> => (await text(process.stdin)).split('\n').filter((line) => line !== '');

async function execute([verb, fingerprint, run, word]: readonly string[]): Promise<string[]> {
  const record = new TestRecord(ROOT);
  if (verb === 'passed') return record.passed();
  if (verb === 'summary') return record.summary(await inputLines());
  if (verb === 'fingerprint') {
    const current = record.fingerprint();
    if (current !== undefined) return [current];
    throw new ReleaseError('The code has uncommitted changes, so no result will be recorded. See "git status".');
  }
  const result = RESULTS.find((each) => each === word);
  if (verb !== 'add' || fingerprint === undefined || run === undefined || result === undefined)
    throw new ReleaseError(`Usage: fingerprint | passed | summary | add FINGERPRINT RUN ${RESULTS.join('|')}`);
  record.add({ run, result, fingerprint, notes: await inputLines() });
  return [];
}

await runProgram(async () => {
  for (const line of await execute(process.argv.slice(2))) process.stdout.write(`${line}\n`);
});
