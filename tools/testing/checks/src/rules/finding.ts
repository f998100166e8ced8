import { lineOf, type SourceFile } from '../source/index.js';

/** A broken rule: which rule, where, what was done, and what to do instead. */
export interface Finding {
  readonly rule: string;
  /** `path:line`. */
  readonly where: string;
  readonly what: string;
  readonly instead: string;
}

/** The whole source tree, as the rules get it. */
export interface Project {
  readonly files: readonly SourceFile[];
  /** The directories of the workspaces by package name. */
  readonly packages: ReadonlyMap<string, string>;
}

export function createFinding(rule: string, file: SourceFile, offset: number, what: string, instead: string): Finding {
  return { rule, where: `${file.path}:${lineOf(file, offset)}`, what, instead };
}

/** The finding as one line of text. */
export function formatFinding({ rule, where, what, instead }: Finding): string {
  return `${rule}: ${where} ${what}; ${instead}`;
}
