import { type ParseArgsConfig, parseArgs } from 'node:util';

/** How `parseArgs` reads an option, and how its result becomes the value. `convert` throws if it is not valid. */
interface Option<Value> {
  readonly descriptor: NonNullable<ParseArgsConfig['options']>[string];
  convert(given: never): Value;
}

/** The result of `parseOptions(table)`. */
export type OptionValues<Table> = {
  readonly [Name in keyof Table]: Table[Name] extends Option<infer Value> ? Value : never;
};

/**
 * Reads the options of a benchmark. It is called first, so that a mistake is refused before a cluster starts.
 * @throws Error that names the option, if it is unknown or its value is not valid
 */
export function parseOptions<Table extends Readonly<Record<string, Option<unknown>>>>(
  table: Table,
  args = process.argv.slice(2),
): OptionValues<Table> {
  const entries = Object.entries(table);
  const options = Object.fromEntries(entries.map(([name, { descriptor }]) => [name, descriptor]));
  const { values } = parseArgs({ args, options });
  return Object.fromEntries(
    entries.map(([name, { convert }]) => {
      try {
        return [name, convert(values[name] as never)];
      } catch (error) {
        throw new Error(`--${name}: ${(error as Error).message}`);
      }
    }),
  ) as OptionValues<Table>;
}

/** @throws Error if `text` is not a number, or is below `minimum` */
export function parseNumber(text: string, minimum = 1): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isFinite(value) && value >= minimum) return value;
  throw new Error(`"${text}" is not a number of at least ${minimum}`);
}

/** Returns a parser that throws for every text that is not among `names`. */
export function oneOf<const Name extends string>(names: readonly Name[]): (text: string) => Name {
  return (text) => {
    if (names.includes(text as Name)) return text as Name;
    throw new Error(`"${text}" is not one of ${names.join(', ')}`);
  };
}

/** The kinds of options. The first argument is the default. */
export const option = {
  value: <Value>(fallback: string, parse: (text: string) => Value): Option<Value> => ({
    descriptor: { type: 'string', default: fallback },
    convert: parse,
  }),
  text: (fallback: string): Option<string> => option.value(fallback, String),
  number: (fallback: number, minimum?: number): Option<number> =>
    option.value(String(fallback), (text) => parseNumber(text, minimum)),
  /** Values that are separated by commas. */
  list: <Value>(fallback: string, parse: (text: string) => Value): Option<Value[]> =>
    option.value(fallback, (text) => text.split(',').map((each) => parse(each))),
  /** A text without a default. */
  optional: (): Option<string | undefined> => ({ descriptor: { type: 'string' }, convert: (given) => given }),
  flag: (): Option<boolean> => ({ descriptor: { type: 'boolean', default: false }, convert: (given) => given }),
  /** `-D KEY=VALUE`, any number of times. */
  settings: (): Option<Record<string, string>> => ({
    descriptor: { type: 'string', short: 'D', multiple: true, default: [] },
    convert: (given: string[]) => Object.fromEntries(given.map(parseSetting)),
  }),
};

function parseSetting(text: string): [string, string] {
  const at = text.indexOf('=');
  if (at < 1) throw new Error(`"${text}" is not KEY=VALUE`);
  return [text.slice(0, at), text.slice(at + 1)];
}
