import { currentKey } from './deprecated.js';
import { ConfigError } from './errors.js';
import { hadoopDefault } from './hadoop/hadoop-default.js';
import { trimAsJava, type XmlProperty } from './hadoop-xml.js';

export interface RawConfigValue {
  readonly value: string;
  readonly source: string;
}

/** Values from outside the configuration that `${...}` can refer to. */
export interface SubstitutionVariables {
  /** For `${env.NAME}`. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** For `${user.name}`, `${user.home}`, `${java.io.tmpdir}` and similar names. */
  readonly system: Readonly<Record<string, string>>;
}

/** All that a `RawConfigProperties` has, in a form that can be sent to another thread. */
export interface ConfigSnapshot {
  readonly values: ReadonlyMap<string, RawConfigValue>;
  readonly facts: SubstitutionVariables;
}

/** Hadoop allows 19, but only in the values that it reads. rfs reads all values, including those of other programs. */
const MAX_SUBSTITUTIONS = 1000;
const VARIABLE = /\$\{([^}$ ]+)\}/;
/** The keys whose values are not trimmed: passwords, and access lists, in which the first space ends the users. */
const UNTRIMMED_KEY = /password$|\.administrators$|\.(acl|blacklist)(\.|$)/;

/**
 * The keys and raw values from all sources. A later value replaces an earlier one, unless the earlier one was final. An
 * old key name counts as the new one.
 *
 * `${name}` is replaced by the value of another property or a system fact. `${env.NAME}`, `${env.NAME-word}` and
 * `${env.NAME:-word}` are replaced by an environment variable.
 */
export class RawConfigProperties {
  private readonly values: Map<string, RawConfigValue>;
  private readonly finals = new Set<string>();
  private readonly facts: SubstitutionVariables;

  constructor(facts: SubstitutionVariables, values?: ConfigSnapshot['values']) {
    this.facts = facts;
    this.values = new Map(values);
  }

  snapshot(): ConfigSnapshot {
    return { values: this.values, facts: { ...this.facts, environment: { ...this.facts.environment } } };
  }

  /** The value of an environment variable; undefined if it is unset or empty. */
  variable(name: string): string | undefined {
    return this.facts.environment[name] || undefined;
  }

  /** Adds properties in the order of their files. Properties that an earlier file marked as final do not change. */
  addXml(properties: readonly XmlProperty[]): void {
    for (const { name, value, final, source } of properties) {
      const key = currentKey(name);
      if (this.finals.has(key)) continue;
      if (value !== undefined) this.values.set(key, { value, source });
      if (final) this.finals.add(key);
    }
  }

  /** Sets a value that has priority over all files. */
  override(key: string, value: string, source: string): void {
    this.values.set(currentKey(key), { value, source });
  }

  /** Sets a value for the case that no other source sets one. Only here can a default with a reference replace an empty text. */
  addDefault(key: string, value: string): void {
    if (!this.values.has(key) || (VARIABLE.test(value) && this.get(key)?.value === ''))
      this.values.set(key, { value, source: 'default' });
  }

  /** Replaces the value of a key by the one in `other`, whose references are replaced there. */
  adopt(key: string, other: RawConfigProperties): void {
    const value = other.get(key);
    if (value === undefined) this.values.delete(key);
    else this.values.set(key, value);
  }

  get(key: string): RawConfigValue | undefined {
    const found = this.values.get(currentKey(key));
    if (found === undefined) return undefined;
    const value = this.substitute(key, found);
    return { value: UNTRIMMED_KEY.test(key) ? value : trimAsJava(value), source: found.source };
  }

  /** True if the value of `key`, as it was written, contains a reference to `name`. */
  refersTo(key: string, name: string): boolean {
    return this.values.get(currentKey(key))?.value.includes(`\${${name}}`) ?? false;
  }

  keys(): IterableIterator<string> {
    return this.values.keys();
  }

  /** Replaces variables from the left, and stops at the first one that has no value (Configuration.substituteVars). */
  private substitute(key: string, { value: original, source }: RawConfigValue): string {
    let text = original;
    for (let count = 0; count < MAX_SUBSTITUTIONS; count++) {
      const match = VARIABLE.exec(text);
      const value = match === null ? undefined : this.lookUp(match[1]!);
      if (match === null || value === undefined) return text;
      if (value.includes(match[0])) return original;
      text = text.slice(0, match.index) + value + text.slice(match.index + match[0].length);
    }
    throw new ConfigError([{ key, value: original, source, expected: 'the value refers to itself' }]);
  }

  private lookUp(name: string): string | undefined {
    const { environment, system } = this.facts;
    const [, variable, operator, otherwise] = /^env\.(?=.)(.*?)(?:(:?-)(.*))?$/s.exec(name) ?? [];
    const outside = variable === undefined ? ownValue(system, name) : ownValue(environment, variable);
    return (
      (operator === ':-' ? outside || otherwise : (outside ?? otherwise)) ??
      this.values.get(currentKey(name))?.value ??
      (hadoopDefault(name) || undefined)
    );
  }
}

function ownValue(values: Readonly<Record<string, string | undefined>>, name: string): string | undefined {
  return Object.hasOwn(values, name) ? values[name] : undefined;
}

/** The Java system properties that site files refer to, as Hadoop's scripts set them. */
export function javaSystemProperties(
  user: { readonly username: string; readonly homedir: string },
  environment: SubstitutionVariables['environment'],
): SubstitutionVariables['system'] {
  const { HADOOP_HOME: home, HADOOP_LOG_DIR: logs = home && `${home}/logs`, HADOOP_IDENT_STRING: id } = environment;
  return {
    'user.name': user.username,
    'user.home': user.homedir,
    'java.io.tmpdir': '/tmp',
    'file.separator': '/',
    'hadoop.id.str': id ?? user.username,
    ...(home && { 'hadoop.home.dir': home }),
    ...(logs && { 'hadoop.log.dir': logs }),
  };
}
