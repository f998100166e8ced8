import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { runRfs } from '../cluster/index.js';

const PAGE = new URL('../../../../docs/recover/disaster-recovery.md', import.meta.url);

/** The commands of docs/recover/disaster-recovery.md, by the headings of their sections. */
export function readRecoveryGuideCommands(): Map<string, string[]> {
  const sections = readFileSync(PAGE, 'utf8').split(/^## /m).slice(1);
  return new Map(
    sections.map((text) => [text.split('\n', 1)[0]!, [...text.matchAll(/^ {4,}(rfs .*)$/gm)].map(([, line]) => line!)]),
  );
}

/** Runs the commands of one section of docs/recover/disaster-recovery.md as they are written there. */
export class RecoveryGuideRunner {
  private readonly commands: readonly string[];
  private readonly ran = new Set<string>();
  private readonly replacements: Readonly<Record<string, string>>;

  /** @param replacements for words of the commands, such as the names of files */
  constructor(heading: string, replacements: Readonly<Record<string, string>> = {}) {
    this.commands = readRecoveryGuideCommands().get(heading) ?? assert.fail(`the guide has no section "${heading}"`);
    this.replacements = replacements;
  }

  /** Runs the first command that begins like this. Returns its output, if it ends with the exit code (null for a signal). */
  async run(
    beginning: string,
    environment: Readonly<Record<string, string>>,
    exitCode: number | null = 0,
  ): Promise<string> {
    const command = this.commands.find((each) => each.startsWith(beginning));
    assert.ok(command !== undefined, `the section has no command that begins with "${beginning}"`);
    this.ran.add(command);
    const words = [...command.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word).slice(1);
    const { code, out, err } = await runRfs(
      words.map((word) => this.replacements[word] ?? word),
      environment,
    );
    assert.equal(code, exitCode, `${command}: ${out}${err}`);
    return out;
  }

  checkAllRan(): void {
    assert.deepEqual(
      this.commands.filter((command) => !this.ran.has(command)),
      [],
    );
  }
}
