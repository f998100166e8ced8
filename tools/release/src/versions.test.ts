import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readManifest, readText } from './project.js';
import { releaseNotes, versionMismatches } from './versions.js';

const { version } = readManifest('.');

test('all files of the clone have the version of package.json', () => {
  assert.deepEqual(versionMismatches(version, readText), []);
});

test('a file with another version, or with none, is named', () => {
  const withChart = (text: string) => (path: string) => (path.endsWith('Chart.yaml') ? text : readText(path));
  assert.deepEqual(versionMismatches(version, withChart(`version: ${version}\nappVersion: 0.9.0\n`)), [
    `docker/helm/Chart.yaml has the version 0.9.0. Write ${version}, as in package.json.`,
  ]);
  assert.match(versionMismatches(version, withChart('')).join(), /^docker\/helm\/Chart.yaml names no version/);
});

test('the release notes are the first section of the changelog, if it is that of the version', () => {
  const notes = (heading: string) =>
    releaseNotes('1.2.0', `# Changes\n\n## ${heading}\n\n### New\n- a\n\n## 1.1.0\n- b\n`);
  for (const heading of ['1.2.0', '1.2.0, 2027-03-01', '1.2.0 (2027-03-01)']) {
    assert.equal(notes(heading), '### New\n- a\n');
  }
  for (const heading of ['Unreleased', '1.2.0, not released yet', '1.2.0-rc.1', '1.2.01']) {
    assert.equal(notes(heading), undefined);
  }
});
