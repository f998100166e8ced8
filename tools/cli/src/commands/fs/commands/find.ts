import { type FsCommandInfo, FsShellCommand } from '../framework/command.js';
import { ShellError, UsageError } from '../framework/errors.js';
import { takeFsOptions } from '../framework/options.js';
import { GlobPattern } from '../glob/pattern.js';
import { baseName } from '../model/path.js';
import type { PathItem } from '../model/path-item.js';

export const fsFindCommandInfo: FsCommandInfo = {
  name: 'find',
  usage: '<path> ... <expression> ...',
  help:
    'Finds all paths for which an expression is true. Prints them, unless the expression contains an action.\n' +
    '  -name pattern, -iname pattern  True if the name matches. iname is case-insensitive.\n' +
    '  -print, -print0  Always true. Prints the path with a newline or a NUL after it.\n' +
    '  expression -a expression, expression -and expression, expression expression  True if both are true.\n' +
    '  ( expression )  Groups.',
};

/** Decides whether a path matches. It may also print the path. */
type Expression = (item: PathItem) => boolean;

export class FindCommand extends FsShellCommand {
  protected override isBulk = true;
  private expression: Expression = () => true;

  protected override takeOptions(args: string[]): void {
    this.recursive = true;
    // Links are never followed, because HDFS normally has none.
    takeFsOptions(args, { min: 1, flags: ['L', 'H'], keepUnknown: true });
    const first = args.findIndex((arg) => arg.startsWith('-'));
    const words = first < 0 ? [] : args.splice(first);
    if (args.length === 0) args.push('.');
    const acts = words.some((word) => word === '-print' || word === '-print0');
    const print = this.printing('\n');
    if (words.length === 0) {
      this.expression = print;
      return;
    }
    const expression = this.parse(words, false);
    this.expression = acts ? expression : (item) => expression(item) && print(item);
  }

  protected override process(item: PathItem): void {
    this.inOrder(() => this.expression(item));
  }

  /** Takes terms that must all be true from the start of `args`, up to a closing bracket or the end. */
  private parse(words: string[], inBrackets: boolean): Expression {
    const terms: Expression[] = [];
    for (let word = words.shift(); word !== undefined; word = words.shift()) {
      if (word === ')') break;
      if ((word === '-a' || word === '-and') && terms.length > 0) continue;
      terms.push(this.term(word, words));
    }
    if (terms.length === 0 && inBrackets) return this.printing('\n');
    return (item) => terms.every((term) => term(item));
  }

  private term(word: string, words: string[]): Expression {
    switch (word) {
      case '(':
        return this.parse(words, true);
      case '-print':
        return this.printing('\n');
      case '-print0':
        return this.printing('\0');
      case '-name':
      case '-iname': {
        const text = words.shift();
        if (text === undefined) throw new UsageError(`${word} needs a pattern`);
        const anyCase = word === '-iname';
        const pattern = new GlobPattern(anyCase ? text.toLowerCase() : text);
        return (item) => pattern.matches(anyCase ? baseName(item.path).toLowerCase() : baseName(item.path));
      }
      default:
        throw new ShellError(`Unexpected argument: ${word}`);
    }
  }

  private printing(end: string): Expression {
    return (item) => {
      this.shell.out.text(item.toString() + end);
      return true;
    };
  }
}
