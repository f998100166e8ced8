import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Finding, formatFinding, type Project } from './rules/index.js';
import { projectDirectory, readPackages, readSourceTree } from './source/index.js';

export const project: Project = { files: readSourceTree(projectDirectory), packages: readPackages(projectDirectory) };

/** Declares one test for each rule, which fails with the findings of the rule. */
export function defineRuleTests(rules: Readonly<Record<string, (project: Project) => Finding[]>>): void {
  for (const [name, rule] of Object.entries(rules)) {
    test(name, () => {
      const findings = rule(project).map(formatFinding);
      if (findings.length > 0) assert.fail(`\n${findings.join('\n')}`);
    });
  }
}
