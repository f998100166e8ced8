import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describe, type Finding, type Project } from './rules/index.js';
import { projectDirectory, readPackages, readTree } from './source/index.js';

export const project: Project = { files: readTree(projectDirectory), packages: readPackages(projectDirectory) };

/** Declares one test for each rule, which fails with the findings of the rule. */
export function checkRules(rules: Readonly<Record<string, (project: Project) => Finding[]>>): void {
  for (const [name, rule] of Object.entries(rules)) {
    test(name, () => {
      const findings = rule(project).map(describe);
      if (findings.length > 0) assert.fail(`\n${findings.join('\n')}`);
    });
  }
}
