// Needs the features: backup console controller metadata migration mirror ranger remote-store tiering
// These checks hold only for a complete checkout: the core has options and pages for the features.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokenLinks, readTexts, unlistedPages } from './pages/index.js';
import { checkRules, project } from './project.fixture.js';
import { retiredWordsIn, staleSeams, unreadOptions } from './rules/index.js';
import { findTestFiles, missingFeatures } from './runner/index.js';
import { projectDirectory } from './source/index.js';

checkRules({
  'every seam of the table is there': staleSeams,
  'every declared option is read': unreadOptions,
});

const texts = readTexts(projectDirectory);
const pages = [...texts].filter(([path]) => path.endsWith('.md'));

test('every link of a page, and every page that the code names, exists', () => {
  assert.deepEqual(brokenLinks(texts), []);
});

test('no test file is left out because it names a feature that does not exist', () => {
  assert.deepEqual(findTestFiles().flatMap(missingFeatures), []);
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
