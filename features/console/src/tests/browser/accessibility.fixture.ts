import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

interface AxeFinding {
  readonly id: string;
  readonly impact: string;
  readonly nodes: readonly { readonly html: string }[];
}

/** Looks for what keeps people with a disability out of the page as it is, in both themes. */
export async function checkAccessibility(page: Page): Promise<void> {
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.evaluate(axe);
    const findings = await page.evaluate(async () => {
      type Axe = { run(): Promise<{ violations: readonly AxeFinding[] }> };
      return (await (globalThis as unknown as { axe: Axe }).axe.run()).violations;
    });
    const serious = findings.filter(({ impact }) => impact === 'serious' || impact === 'critical');
    const descriptions = serious.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join('\n')}`);
    assert.deepEqual(descriptions, [], `${colorScheme} ${page.url()}`);
  }
  await page.emulateMedia({ colorScheme: null });
}
