// Needs the features: backup console controller metadata migration mirror ranger remote-store tiering
// These checks hold only for a complete checkout: the core has options and pages for the features.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findBrokenLinks, findUnlistedDocsPages, readProjectFiles } from './pages/index.js';
import { defineRuleTests, project } from './project.fixture.js';
import { findStaleExemptions, findUnusedConfigOptions } from './rules/index.js';
import { findTestFiles, missingFeaturesForTest } from './runner/index.js';
import { findStaleScriptNames } from './scripts/index.js';
import { projectDirectory } from './source/index.js';

defineRuleTests({
  'every seam of the table is there': findStaleExemptions,
  'every declared option is read': findUnusedConfigOptions,
});

const texts = readProjectFiles(projectDirectory);
const pages = [...texts].filter(([path]) => path.endsWith('.md'));

test('every link of a page, and every page that the code names, exists', () => {
  assert.deepEqual(findBrokenLinks(texts), []);
});

test('every command, option, setting and module that a script names exists', () => {
  assert.deepEqual(findStaleScriptNames(texts), []);
});

test('no test file is left out because it names a feature that does not exist', () => {
  assert.deepEqual(findTestFiles().flatMap(missingFeaturesForTest), []);
});

test('every page is in an index', () => {
  assert.deepEqual(findUnlistedDocsPages(texts), []);
});

test('the messages that the guides for operators quote are in the code, so that they can be found in a log', () => {
  const code = project.files.map(({ test, withStrings }) => (test ? '' : withStrings)).join('\n');
  const guides = pages.filter(([path]) => /^docs\/(recover|operate)\//.test(path));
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
