import { parsePropertyArguments, UsageError } from './options/index.js';

/** The options before the command, which are the same for all commands (GenericOptionsParser). */
export interface GenericOptions {
  readonly fs: string | undefined;
  /** A directory with core-site.xml and hdfs-site.xml. */
  readonly confDirectory: string | undefined;
  readonly confFiles: readonly string[];
  readonly properties: Readonly<Record<string, string>>;
  readonly json: boolean;
  /** The command and its arguments. */
  readonly rest: readonly string[];
}

/** Takes the generic options from the start of the arguments. The first other argument is the command. */
export function takeGenericOptions(args: readonly string[]): GenericOptions {
  let fs: string | undefined;
  let confDirectory: string | undefined;
  const confFiles: string[] = [];
  const pairs: string[] = [];
  let json = false;
  let at = 0;
  const value = (option: string): string => {
    const next = args[++at];
    if (next === undefined) throw new UsageError(`${option} needs a value`);
    return next;
  };
  for (; at < args.length; at++) {
    const word = args[at]!;
    const [name, inline] = split(word);
    if (name === '-fs' || name === '--fs') fs = inline ?? value(name);
    else if (name === '--conf') confDirectory = inline ?? value(name);
    else if (name === '-conf') confFiles.push(value(name));
    else if (word === '--json') json = true;
    else if (word === '-D') pairs.push(value(word));
    else if (word.startsWith('-D') && word.includes('=')) pairs.push(word.slice(2));
    else break;
  }
  return { fs, confDirectory, confFiles, properties: parsePropertyArguments(pairs), json, rest: args.slice(at) };
}

/** Splits `--name=value` into both parts. */
function split(word: string): [string, string | undefined] {
  const equals = word.startsWith('--') ? word.indexOf('=') : -1;
  return equals < 0 ? [word, undefined] : [word.slice(0, equals), word.slice(equals + 1)];
}
