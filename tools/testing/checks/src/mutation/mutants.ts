import { createHash } from 'node:crypto';
import { blankNonCode } from '../source/index.js';

/** One small change of one line of a compiled file. */
export interface Mutant {
  /** The compiled file, relative to the project. */
  readonly path: string;
  /** The first line is 1. */
  readonly line: number;
  /** Where the code of the line begins in the file. */
  readonly offset: number;
  /** The line without its indentation. */
  readonly original: string;
  readonly mutated: string;
}

/** A pattern for text with balanced parentheses, up to this depth. */
const balanced = (depth: number): string => (depth === 0 ? '[^()]*' : `(?:[^()]|\\(${balanced(depth - 1)}\\))*`);
const CONDITION = balanced(5);
/** What can precede a statement in its line. */
const HEAD = `^(?:(?:\\} )?else )?(?:(?:if|for|while) \\(${CONDITION}\\) )*`;

/** What is replaced, and by what. The compiler puts blanks around each operator. */
const OPERATORS: readonly (readonly [RegExp, string])[] = [
  [/ === /g, ' !== '],
  [/ !== /g, ' === '],
  [/ < /g, ' <= '],
  [/ <= /g, ' < '],
  [/ > /g, ' >= '],
  [/ >= /g, ' > '],
  [/ && /g, ' || '],
  [/ \|\| /g, ' && '],
  [/ \+ /g, ' - '],
  [/ - /g, ' + '],
  [/\bMath\.min\b/g, 'Math.max'],
  [/\bMath\.max\b/g, 'Math.min'],
  [/\btrue\b/g, 'false'],
  [/\bfalse\b/g, 'true'],
  [new RegExp(`(?<=${HEAD}if \\()${CONDITION}(?=\\))`, 'g'), 'false'],
  // A call or an assignment is left out.
  [new RegExp(`(?<=${HEAD})(?!super\\b)[\\w.?]+(\\(.*\\)| [-+|]?= .*|\\+\\+|--);$`, 'g'), ';'],
];
/** No test can notice a weaker assertion while the code is right, and log lines are not behaviour. */
const NOT_MUTATED = /\bassert\w*\(|\b(log|logger)\.\w+\(/;

/** All mutants of a compiled file. Comments and strings stay as they are. */
export function mutantsOf(path: string, text: string): Mutant[] {
  const mutants: Mutant[] = [];
  let start = 0;
  for (const [index, indented] of blankNonCode(text).code.split('\n').entries()) {
    const code = indented.trim();
    const offset = start + indented.indexOf(code);
    const original = text.slice(offset, offset + code.length);
    start += indented.length + 1;
    if (NOT_MUTATED.test(code)) continue;
    for (const [pattern, replacement] of OPERATORS) {
      for (const match of code.matchAll(pattern)) {
        if (!isBalanced(match[0])) continue;
        const mutated = original.slice(0, match.index) + replacement + original.slice(match.index + match[0].length);
        mutants.push({ path, line: index + 1, offset, original, mutated });
      }
    }
  }
  return mutants;
}

/** The text of a mutant's file with the mutation. */
export function applyMutant(text: string, { offset, original, mutated }: Mutant): string {
  return text.slice(0, offset) + mutated + text.slice(offset + original.length);
}

/**
 * A random sample. The rank of a mutant is a hash of the seed and its text, so a seed chooses mostly the same mutants
 * after other lines have changed.
 */
export function sampleMutants(mutants: readonly Mutant[], count: number, seed: string): Mutant[] {
  const rankOf = ({ path, mutated, original }: Mutant): string =>
    createHash('sha256').update([seed, path, original, mutated].join('\n')).digest('hex');
  const byRank = new Map(mutants.map((mutant) => [rankOf(mutant), mutant]));
  return [...byRank]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .slice(0, count)
    .map(([, mutant]) => mutant);
}

/** False for a piece of a statement that has several lines, which cannot be replaced alone. */
function isBalanced(code: string): boolean {
  let depth = 0;
  for (const char of code) {
    if ('([{'.includes(char)) depth++;
    if (')]}'.includes(char) && --depth < 0) return false;
  }
  return depth === 0;
}
