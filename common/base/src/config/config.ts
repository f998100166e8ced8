import { assert } from '../assert/index.js';
import { pushAll } from '../collections/index.js';
import { ConfigError, type ConfigProblem } from './errors.js';
import type { XmlProperty } from './hadoop-xml.js';
import { defaultOf, type Option, type OptionTable, type OptionValues } from './option.js';
import { type ConfigSnapshot, RawConfigProperties, type SubstitutionVariables } from './properties.js';
import { isSecretSetting, redactUrlPassword, SENSITIVE_KEYS_SETTING } from './secrets.js';

/** Where the values of options come from, with the highest priority first. */
export interface ConfigSources {
  /** Values of command-line flags, by the flag names in the table. */
  readonly flags?: Readonly<Record<string, string | undefined>>;
  /** Values of any keys, from `-D key=value`. */
  readonly properties?: Readonly<Record<string, string>>;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Properties from files, in order. A later file overrides an earlier one, except for properties marked final. */
  readonly xml?: readonly XmlProperty[];
  /** Defaults that replace those of the table, by key. */
  readonly defaults?: Readonly<Record<string, string>>;
  /** Values for `${user.name}` and similar references. */
  readonly system?: SubstitutionVariables['system'];
  /** The node whose `key.<nameservice>.<node>` values apply, for options declared as scoped. */
  readonly scope?: { readonly nameservice: string; readonly node?: string };
}

/**
 * A condition on several options together. `check` returns what is wrong, or undefined. The message names all
 * `options`.
 */
export interface ConfigRule {
  readonly options: readonly Option<unknown>[];
  readonly check: (config: Config) => string | undefined;
}

/** Settings that were checked. */
export class Config {
  private readonly values: Map<string, unknown>;
  private readonly properties: RawConfigProperties;
  private readonly updates: ((key: string) => void)[] = [];

  /** @param values the parsed values by key */
  constructor(values: Map<string, unknown>, properties: RawConfigProperties) {
    this.values = values;
    this.properties = properties;
  }

  /** The value of an option. The option must be in the loaded table. */
  get<T>(option: Option<T>): T {
    assert(this.values.has(option.key), `${option.key} is not in the loaded table of options`);
    return this.values.get(option.key) as T;
  }

  /** The values of all options of `table`, which must be a part of the loaded table. */
  getAll<Table extends OptionTable>(table: Table): OptionValues<Table> {
    const entries = Object.entries(table).map(([name, option]) => [name, this.get(option)]);
    return Object.fromEntries(entries) as OptionValues<Table>;
  }

  /**
   * Returns the settings that `read` derives, as an object whose fields are updated on each reconfiguration. Callers
   * must read a field when they need it, and must not copy it.
   */
  live<T extends object>(read: (config: Config) => T): T {
    const settings = read(this);
    this.updates.push(() => Object.assign(settings, read(this)));
    return settings;
  }

  /** Takes the value of one option from a newer configuration with the same table. */
  adopt(key: string, newer: Config): void {
    this.values.set(key, newer.values.get(key));
    this.properties.adopt(key, newer.properties);
    for (const update of this.updates) update(key);
  }

  /** Calls `listener` after each `adopt`. */
  onAdopt(listener: (key: string) => void): void {
    this.updates.push(listener);
  }

  /** The present settings, for `configFromSnapshot` in another thread. */
  snapshot(): ConfigSnapshot {
    return this.properties.snapshot();
  }

  /**
   * The value of `key.suffix1.suffix2`, such as dfs.namenode.rpc-address.ns1.nn2, parsed with the option's type.
   * Undefined when it is not set. Throws ConfigError when the value is bad.
   */
  suffixed<T>(option: Option<T>, ...suffixes: readonly string[]): (T & {}) | undefined {
    const key = [option.key, ...suffixes].join('.');
    const raw = this.properties.get(key);
    if (raw === undefined || raw.value === '') return undefined;
    const value = option.type.parse(raw.value);
    if (value === undefined) throw new ConfigError([{ key, ...raw, expected: `${option.type.expects} is expected` }]);
    return value;
  }

  /** For an option whose key contains a `<name>`: the configured values by that name. */
  matching<T>(option: Option<T>): ReadonlyMap<string, T & {}> {
    const found = new Map<string, T & {}>();
    for (const { key, name } of matchesOf(option, this.properties)) {
      const value = this.suffixed({ ...option, key });
      if (value !== undefined) found.set(name, value);
    }
    return found;
  }

  /** The text of any key, with its references replaced; undefined when it is not set. */
  raw(key: string): string | undefined {
    return this.properties.get(key)?.value;
  }

  /** An environment variable that another standard defines and that has no key. Undefined if it is unset or empty. */
  variable(name: string): string | undefined {
    return this.properties.variable(name);
  }

  /** Like `raw`, for people and other programs. Secrets are hidden. */
  redacted(key: string): string | undefined {
    const value = this.raw(key);
    return value && (isSecretSetting(key, this.raw(SENSITIVE_KEYS_SETTING)) ? '<redacted>' : redactUrlPassword(value));
  }

  /** Every key that was set explicitly, under its current name. */
  explicitKeys(): readonly string[] {
    return [...this.properties.keys()].filter((key) => this.properties.get(key)?.source !== 'default');
  }

  /** What was changed in a newer configuration, sorted by name. Secrets are hidden. */
  changesTo(newer: Config): readonly { readonly name: string; readonly oldValue: string; readonly newValue: string }[] {
    return [...new Set([...this.explicitKeys(), ...newer.explicitKeys()])]
      .sort()
      .filter((name) => (this.raw(name) ?? '') !== (newer.raw(name) ?? ''))
      .map((name) => ({ name, oldValue: this.redacted(name) ?? '', newValue: newer.redacted(name) ?? '' }));
  }

  /** The values of all keys that begin with `prefix`, by the rest of the key. */
  withPrefix(prefix: string): ReadonlyMap<string, string> {
    const found = new Map<string, string>();
    for (const key of this.properties.keys()) {
      if (key.startsWith(prefix)) found.set(key.slice(prefix.length), this.properties.get(key)!.value);
    }
    return found;
  }

  /** True if the value of `option` contains a reference to `other`. */
  refersTo(option: Option<unknown>, other: Option<unknown>): boolean {
    return this.properties.refersTo(option.key, other.key);
  }

  /** Where the value of an option comes from, as text for messages. */
  sourceOf({ key }: Pick<Option<unknown>, 'key'>): string {
    return this.properties.get(key)?.source ?? 'default';
  }
}

/**
 * Loads all options of `table`. Flags have the highest priority, then -D, environment variables, files and defaults. An
 * empty text counts as not set. Throws ConfigError with all bad values together or, if there are none, with all broken
 * rules.
 */
export function loadConfig(table: OptionTable, sources: ConfigSources, rules: readonly ConfigRule[] = []): Config {
  return parse(table, collect(table, sources), rules);
}

/** The options of `table` with the values that another thread has. Throws ConfigError. */
export function configFromSnapshot(table: OptionTable, { facts, values }: ConfigSnapshot): Config {
  return parse(table, new RawConfigProperties(facts, values), []);
}

function parse(table: OptionTable, properties: RawConfigProperties, rules: readonly ConfigRule[]): Config {
  const values = new Map<string, unknown>();
  const problems: ConfigProblem[] = [];
  for (const option of Object.values(table)) {
    pushAll(problems, badMatches(option, properties));
    const raw = properties.get(option.key);
    const set = raw !== undefined && raw.value !== '' ? raw : undefined;
    // A default that contains a reference is among the properties, and so it counts as set.
    const value = set === undefined ? defaultOf(option) : option.type.parse(set.value);
    if (set !== undefined && value === undefined) {
      problems.push({ key: option.key, ...set, expected: `${option.type.expects} is expected` });
    }
    values.set(option.key, value);
  }
  if (problems.length > 0) throw new ConfigError(problems);
  const config = new Config(values, properties);
  for (const rule of rules) {
    const expected = rule.check(config);
    if (expected === undefined) continue;
    const part = (pick: (option: Option<unknown>) => string): string => rule.options.map(pick).join(', ');
    problems.push({
      key: part(({ key }) => key),
      value: part(({ key }) => properties.get(key)?.value ?? ''),
      source: part((option) => config.sourceOf(option)),
      expected,
    });
  }
  if (problems.length > 0) throw new ConfigError(problems);
  return config;
}

function collect(table: OptionTable, sources: ConfigSources): RawConfigProperties {
  const environment = sources.environment ?? {};
  const properties = new RawConfigProperties({ environment, system: sources.system ?? {} });
  properties.addXml(sources.xml ?? []);
  const options = Object.values(table);
  const overrides = Object.entries(sources.properties ?? {});
  // The -D values are applied twice: here because they may set a value for the node, and later to override such values.
  for (const [key, value] of overrides) properties.override(key, value, `-D ${key}`);
  if (sources.scope !== undefined) applyScope(options, properties, sources.scope);
  for (const { key, variable } of options) {
    const value = variable === undefined ? undefined : environment[variable];
    if (value !== undefined && value !== '') properties.override(key, value, `environment variable ${variable}`);
  }
  for (const [key, value] of overrides) properties.override(key, value, `-D ${key}`);
  for (const { key, flag } of options) {
    const value = flag === undefined ? undefined : sources.flags?.[flag];
    if (value !== undefined) properties.override(key, value, `flag --${flag}`);
  }
  for (const { key, defaultText } of options) {
    const text = sources.defaults?.[key] ?? defaultText;
    if (text !== undefined) properties.addDefault(key, text);
  }
  return properties;
}

function applyScope(
  options: readonly Option<unknown>[],
  properties: RawConfigProperties,
  scope: { readonly nameservice: string; readonly node?: string },
): void {
  const { nameservice, node } = scope;
  for (const { key, scoped } of options) {
    if (!scoped) continue;
    const narrow = node === undefined ? undefined : properties.get(`${key}.${nameservice}.${node}`);
    const value = narrow ?? properties.get(`${key}.${nameservice}`);
    if (value !== undefined) properties.override(key, value.value, value.source);
  }
}

/** For an option whose key contains a `<name>`: the keys that fit it, and the name in each of them. */
function matchesOf(
  { key }: Option<unknown>,
  properties: RawConfigProperties,
): { readonly key: string; readonly name: string }[] {
  const [head, tail] = key.split(/<\w+>/) as [string, string?];
  if (tail === undefined) return [];
  return [...properties.keys()]
    .filter((given) => given.length > head.length + tail.length && given.startsWith(head) && given.endsWith(tail))
    .map((given) => ({ key: given, name: given.slice(head.length, given.length - tail.length) }));
}

function badMatches(option: Option<unknown>, properties: RawConfigProperties): ConfigProblem[] {
  return matchesOf(option, properties).flatMap(({ key }) => {
    const raw = properties.get(key)!;
    const isGood = raw.value === '' || option.type.parse(raw.value) !== undefined;
    return isGood ? [] : [{ key, ...raw, expected: `${option.type.expects} is expected` }];
  });
}
