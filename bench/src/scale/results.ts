import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { markdownTable } from '../report/index.js';

/** How long the client has waited for its answers. */
export interface ClientLatencies {
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** A part of a step. The two times count from the beginning of the step. All other figures are those of this part. */
export interface PhaseResult {
  readonly name: string;
  readonly seconds: number;
  /** Of the namenodes, or of the import. */
  readonly cpuSeconds: number;
  /** The most anonymous memory of one of these processes. */
  readonly memoryBytes: number;
  readonly reads?: ClientLatencies | undefined;
  readonly changes?: ClientLatencies | undefined;
  /** The mean number of the machine's threads that were running or waiting for a core. */
  readonly load: number;
}

export interface StepResult {
  readonly files: number;
  readonly phases: readonly PhaseResult[];
  /** Other figures, with their units in their names. */
  readonly facts: Readonly<Record<string, number>>;
}

/** The results of the steps that are done, in the file results.json. */
export class ScaleResultsFile {
  readonly steps: Record<string, StepResult>;
  private readonly path: string;

  constructor(directory: string) {
    this.path = join(directory, 'results.json');
    this.steps = existsSync(this.path) ? JSON.parse(readFileSync(this.path, 'utf8')) : {};
  }

  save(step: string, result: StepResult): void {
    this.steps[step] = result;
    writeFileSync(`${this.path}.new`, JSON.stringify(this.steps, undefined, 2));
    renameSync(`${this.path}.new`, this.path);
  }
}

/** For each number of files in the results of one peer: the phases of the steps, and then their other figures. */
export function formatResultTables(peer: string, results: readonly StepResult[]): string[] {
  return [...new Set(results.map(({ files }) => files))].flatMap((files) =>
    twoTables(
      `${peer}, ${files.toLocaleString('en')} files`,
      results.filter((result) => result.files === files),
    ),
  );
}

function twoTables(title: string, results: readonly StepResult[]): string[] {
  const waits = ['read p99 ms', 'read max ms', 'change p99 ms', 'change max ms'];
  const phases = results.flatMap(({ phases }) => phases.map(formatPhaseRow));
  const facts = results.flatMap(({ facts }) => Object.entries(facts).map(([name, value]) => [name, rounded(value)]));
  return [
    markdownTable([[title, 's', 'cpu s', 'memory GB', ...waits, 'load'], ...phases]),
    markdownTable([[title, 'value'], ...facts]),
  ];
}

export function formatPhaseRow({
  name,
  seconds,
  cpuSeconds,
  memoryBytes,
  reads,
  changes,
  load,
}: PhaseResult): string[] {
  const waits = [reads?.p99Ms, reads?.maxMs, changes?.p99Ms, changes?.maxMs];
  return [name, ...[seconds, cpuSeconds, memoryBytes / 1e9, ...waits, load].map(rounded)];
}

function rounded(value: number | undefined): string {
  return value?.toLocaleString('en', { maximumFractionDigits: value < 100 ? 1 : 0 }) ?? '-';
}
