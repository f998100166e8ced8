import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokenLinks, readTexts, unlistedPages } from './pages/index.js';
import {
  bannedCalls,
  constantGauges,
  describe,
  type Finding,
  layers,
  leftovers,
  type Project,
  retiredWords,
  retiredWordsIn,
  spreadArguments,
  spreadDependencies,
  staleSeams,
  unreadOptions,
  unusedExports,
  unusedFiles,
} from './rules/index.js';
import { projectDirectory, readPackages, readTree } from './source/index.js';

const project: Project = { files: readTree(projectDirectory), packages: readPackages(projectDirectory) };

const RULES: Readonly<Record<string, (project: Project) => Finding[]>> = {
  'packages, directories and libraries are imported only by those who may': layers,
  'the world is called only in the seams': bannedCalls,
  'every seam of the table is there': staleSeams,
  'nothing unfinished is left': leftovers,
  'no retired word is in the code': retiredWords,
  'no JMX attribute is a constant': constantGauges,
  'no list is spread into arguments': spreadArguments,
  'dependencies are named one by one': spreadDependencies,
  'every source file is used': unusedFiles,
  'every export is used': unusedExports,
  'every declared option is read': unreadOptions,
};

for (const [name, rule] of Object.entries(RULES)) {
  test(name, () => {
    const findings = rule(project).map(describe);
    if (findings.length > 0) assert.fail(`\n${findings.join('\n')}`);
  });
}

const texts = readTexts(projectDirectory);
const pages = [...texts].filter(([path]) => path.endsWith('.md'));

test('every link of a page, and every page that the code names, exists', () => {
  assert.deepEqual(brokenLinks(texts), []);
});

test('every page is in an index', () => {
  assert.deepEqual(unlistedPages(texts), []);
});

test('no retired word is on a page', () => {
  const found = pages.flatMap(([path, text]) =>
    retiredWordsIn(text).map(({ word, instead }) => `${path} has "${word}"; say: ${instead}`),
  );
  assert.deepEqual(found, []);
});

test('the messages that the guides for operators quote are in the code, so that they can be found in a log', () => {
  const code = project.files.map(({ test, withStrings }) => (test ? '' : withStrings)).join('\n');
  const guides = pages.filter(([path]) => /^docs\/guides\/(emergencies|operations)\//.test(path));
  // At least four words without numbers: others are names, or contain values.
  const quotes = guides.flatMap(([path, text]) =>
    [...text.replace(/\s+/g, ' ').matchAll(/ \(?"([a-z]+(?: [a-z;,]+){3,})"/g)].map(([, quote]) => ({ path, quote })),
  );
  assert.notEqual(quotes.length, 0);
  assert.deepEqual(
    quotes.filter(({ quote }) => !code.includes(quote as string)),
    [],
  );
});
