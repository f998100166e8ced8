import { FailureError } from '@rfs/base/failure';
import type { Command, CommandContext } from '../../contract/index.js';
import { takeGeneric } from '../../hadoop/index.js';
import { refuse, UsageError } from '../../options/index.js';
import type { Terminal } from '../../terminal/index.js';
import { Admin } from './connection.js';
import { EXIT_REFUSED } from './subcommand.js';
import { popFlag, popValue } from './text/args.js';

/** What a verb prints: the text of HDFS's tool, or the value for --json. */
export interface Output {
  readonly text: string;
  readonly json: unknown;
  /** 0 by default. */
  readonly exitCode?: number;
}

/** A mistake in the arguments, with the exit code that HDFS has for it. */
export class Mistake extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

export interface Verb {
  readonly usage: string;
  readonly help: string;
  /** The exit code when the namenode refuses; 2 by default. */
  readonly refused?: number;
  /** Additional refusals that Hadoop's client shows with their own class. */
  readonly unwrapped?: readonly string[];
  /** Takes its options out of `words`, and returns the work. Throws Mistake. */
  parse(words: string[]): (admin: Admin, context: CommandContext) => Promise<Output>;
}

/** The value of an option that must be given. Throws Mistake with the text `missing`. */
export function required(words: string[], option: string, missing: string): string {
  const value = popValue(words, option);
  if (value === undefined) throw new Mistake(missing);
  return value;
}

export function requiredPath(words: string[]): string {
  return required(words, '-path', 'Please specify the path with -path.');
}

/** Refusals that Hadoop's client shows with their own class. All others are shown as a RemoteException. */
const UNWRAPPED = ['AccessControlException', 'SafeModeException', 'UnresolvedPathException'];

/** A command of the form `rfs NAME -verb -option value`, with the exit codes of HDFS's tools (AdminHelper). */
export function verbCommand(
  name: string,
  verbs: Readonly<Record<string, Verb>>,
  unwrapped: readonly string[],
): Command {
  const usageOf = (verb: string): string => `${verb} ${verbs[verb]!.usage}`.trim();
  const helpOf = (verb: string): string => `  ${usageOf(verb)}\n        ${verbs[verb]!.help}\n`;
  const help = `Usage: rfs ${name} [-fs hdfs://host:port] [--json] COMMAND\n\n${Object.keys(verbs).map(helpOf).join('')}`;

  function printHelp(asked: string | undefined, terminal: Terminal): number {
    const verb = `-${asked?.replace(/^-/, '')}`;
    if (asked === undefined || Object.hasOwn(verbs, verb)) {
      terminal.out(asked === undefined ? help : helpOf(verb));
      return 0;
    }
    const names = Object.keys(verbs).map((known) => known.slice(1));
    terminal.err(`Unknown command '${asked}'.\nValid help command names are:\n${names.join(', ')}\n`);
    return 1;
  }

  function parse(verb: string, words: string[]): ReturnType<Verb['parse']> {
    try {
      const work = verbs[verb]!.parse(words);
      if (words.length > 0) throw new Mistake(`Can't understand argument: ${words[0]}`);
      return work;
    } catch (error) {
      if (!(error instanceof Mistake)) throw error;
      throw new Mistake(`${error.message}\nUsage: [${usageOf(verb)}]`, error.exitCode);
    }
  }

  function report(error: unknown, verb: Verb | undefined, terminal: Terminal): number {
    if (error instanceof Mistake) {
      terminal.err(`${error.message}\n`);
      return error.exitCode;
    }
    if (verb !== undefined && error instanceof UsageError) {
      terminal.err(`IllegalArgumentException: ${error.message}\n`);
      return EXIT_REFUSED;
    }
    if (verb === undefined || !(error instanceof FailureError)) return refuse(`rfs ${name}`, error, terminal);
    const { code, message } = error.failure;
    const isOwn = [...UNWRAPPED, ...unwrapped, ...(verb.unwrapped ?? [])].includes(code);
    terminal.err(`${isOwn ? code : 'RemoteException'}: ${message.split('\n')[0]}\n`);
    return verb.refused ?? 2;
  }

  return {
    async run(args, context) {
      const { terminal } = context;
      let admin: Admin | undefined;
      let verb: Verb | undefined;
      try {
        const generic = takeGeneric(args);
        const rest = [...generic.rest];
        const isJson = popFlag(rest, '--json') || generic.json;
        const [word = '', ...words] = rest;
        if (['-h', '-help', '--help'].includes(word)) return printHelp(words[0], terminal);
        verb = Object.hasOwn(verbs, word) ? verbs[word] : undefined;
        if (verb === undefined) throw new Mistake(`${word && `Can't understand command '${word}'\n`}${help.trimEnd()}`);
        const work = parse(word, words);
        admin = new Admin(generic, context);
        const { text, json, exitCode = 0 } = await work(admin, context);
        terminal.out(isJson ? `${JSON.stringify(json)}\n` : text);
        return exitCode;
      } catch (error) {
        return report(error, verb, terminal);
      } finally {
        admin?.close();
      }
    },
  };
}
