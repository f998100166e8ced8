import { RE2JS, RE2JSSyntaxException } from 're2js';
import { ShellError } from '../framework/errors.js';

/** One component of a path with wildcards, by the rules of Hadoop's GlobPattern. A match takes linear time. */
export class GlobPattern {
  /** False for a component without wildcards. */
  readonly isWild: boolean;
  private readonly expression: RE2JS;

  constructor(glob: string) {
    const translated = translate(glob);
    this.isWild = translated.isWild;
    try {
      this.expression = RE2JS.compile(translated.source, RE2JS.DOTALL);
    } catch (error) {
      if (!(error instanceof RE2JSSyntaxException)) throw error;
      throw new ShellError(patternError(error.getDescription(), glob));
    }
  }

  matches(name: string): boolean {
    return this.expression.matches(name);
  }
}

/** Characters with a meaning in regular expressions but not in glob patterns. */
const SPECIAL = /[\\^$.|?*+()[\]{}/]/;
const SPECIAL_IN_SET = /[\\^[\]-]/;

const literal = (character: string): string => (SPECIAL.test(character) ? `\\${character}` : character);
const literalInSet = (character: string): string => (SPECIAL_IN_SET.test(character) ? `\\${character}` : character);

function translate(glob: string): { source: string; isWild: boolean } {
  let source = '';
  let isWild = false;
  let inSet = false;
  let depth = 0;
  const characters = [...glob];
  for (let at = 0; at < characters.length; at++) {
    const character = characters[at]!;
    if (character === '\\') {
      const next = characters[++at];
      if (next === undefined) throw new ShellError(patternError(`Missing escaped character at pos ${at}`, glob));
      source += inSet ? literalInSet(next) : literal(next);
    } else if (inSet) {
      if (character === ']') inSet = false;
      else if (character === '[') throw new ShellError(patternError(`Unclosed character class at pos ${at}`, glob));
      source += setMember(character, characters[at - 1]);
    } else {
      switch (character) {
        case '*':
          source += '.*';
          isWild = true;
          break;
        case '?':
          source += '.';
          isWild = true;
          break;
        case '[':
          source += '[';
          inSet = true;
          isWild = true;
          break;
        case '{':
          source += '(?:';
          depth++;
          isWild = true;
          break;
        case ',':
          source += depth > 0 ? '|' : ',';
          break;
        case '}':
          source += depth > 0 ? ')' : '\\}';
          if (depth > 0) depth--;
          break;
        default:
          source += literal(character);
      }
    }
  }
  if (inSet) throw new ShellError(patternError(`Unclosed character class at pos ${glob.length}`, glob));
  if (depth > 0) throw new ShellError(patternError(`Unclosed group at pos ${glob.length}`, glob));
  return { source, isWild };
}

/** Inside `[...]`: `!` or `^` directly after the bracket negates the set, and `-` makes a range. */
function setMember(character: string, before: string | undefined): string {
  if (character === ']' || character === '-') return character;
  if (character === '!' || character === '^') return before === '[' ? '^' : literalInSet(character);
  return literalInSet(character);
}

function patternError(problem: string, glob: string): string {
  return `Illegal file pattern: error parsing regexp: ${problem}: \`${glob}\``;
}
