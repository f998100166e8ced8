import { assert } from '../assert/index.js';
import type { OptionType } from './option-types.js';

/** One setting. It is declared once; sources, parsing, help and documentation follow from the declaration. */
export interface Option<T> {
  /** HDFS's own key if it has one, otherwise rfs.*. A `<name>` in the key stands for any name: see Config.matching. */
  readonly key: string;
  readonly type: OptionType<T & {}>;
  /** The default as a user would write it; undefined when the option may be absent. */
  readonly defaultText: string | undefined;
  readonly help: string;
  /** Name of the command-line flag, without dashes. */
  readonly flag: string | undefined;
  /** Name of the environment variable. */
  readonly variable: string | undefined;
  /** True when `key.<nameservice>.<node>` and `key.<nameservice>` override `key` (DFSUtil.setGenericConf). */
  readonly scoped: boolean;
  /** True when a running daemon takes a new value (dfsadmin -reconfig). Its users must get it from Config.live. */
  readonly reconfigurable: boolean;
  /**
   * True for a key that only tests, benchmarks and rfs itself set. It is honoured like any other key, but the reference
   * omits it, and so the stability policy does not cover it.
   */
  readonly internal: boolean;
}

/** Options by the names that the code uses for them. */
export type OptionTable = Readonly<Record<string, Option<unknown>>>;

/** The values of a table's options, by the same names. */
export type OptionValues<Table extends OptionTable> = {
  readonly [Name in keyof Table]: Table[Name] extends Option<infer T> ? T : never;
};

interface Declaration<T> {
  readonly key: string;
  readonly type: OptionType<T>;
  readonly help: string;
  readonly flag?: string;
  readonly variable?: string;
  readonly scoped?: boolean;
  readonly reconfigurable?: boolean;
  readonly internal?: boolean;
}

/** Declares an option that always has a value. */
export function defineOption<T extends {}>(declaration: Declaration<T> & { readonly default: string }): Option<T> {
  return declare(declaration, declaration.default);
}

/** Declares an option that is undefined unless it is set. */
export function defineOptionalOption<T extends {}>(declaration: Declaration<T>): Option<T | undefined> {
  return declare<T | undefined>(declaration as Declaration<T & {}>, undefined);
}

/** The default of an option. It must not contain a `${...}` reference, which only a loaded configuration can resolve. */
export function defaultOf<T>({ type, defaultText }: Option<T>): T {
  return (defaultText === undefined ? undefined : type.parse(defaultText)) as T;
}

function declare<T>(declaration: Declaration<T & {}>, defaultText: string | undefined): Option<T> {
  const { key, type } = declaration;
  assert(
    defaultText === undefined || defaultText.includes('${') || type.parse(defaultText) !== undefined,
    `the default of ${key}, "${defaultText}", is not ${type.expects}`,
  );
  return {
    key,
    type,
    defaultText,
    help: declaration.help,
    flag: declaration.flag,
    variable: declaration.variable,
    scoped: declaration.scoped ?? false,
    reconfigurable: declaration.reconfigurable ?? false,
    internal: declaration.internal ?? false,
  };
}
