import { DEPRECATED_KEYS } from './deprecated.js';
import { ConfigError } from './errors.js';
import { trimPropertyValue, type XmlProperty } from './hadoop-xml.js';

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

/** The same limit as Configuration.MAX_SUBST. */
const DEEPEST_SUBSTITUTION = 20;

/**
 * The keys and raw values from all sources. A later value replaces an earlier one, unless the earlier one was final. An
 * old key name counts as the new one.
 *
 * `${name}` is replaced by the value of another property or a system fact. `${env.NAME}`, `${env.NAME-word}` and
 * `${env.NAME:-word}` are replaced by an environment variable. An unknown name is left as it is, as in Hadoop.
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

  /** Adds properties in the order of their files. Properties that an earlier file marked as final do not change. */
  addXml(properties: readonly XmlProperty[]): void {
    for (const { name, value, final, source } of properties) {
      const key = currentKey(name);
      if (this.finals.has(key)) continue;
      this.values.set(key, { value, source });
      if (final) this.finals.add(key);
    }
  }

  /** Sets a value that has priority over all files. */
  override(key: string, value: string, source: string): void {
    this.values.set(currentKey(key), { value: trimPropertyValue(key, value), source });
  }

  /** Sets a value for the case that no other source sets one. */
  addDefault(key: string, value: string): void {
    if (!this.values.has(key)) this.values.set(key, { value, source: 'default' });
  }

  /** Replaces the value of a key by the one in `other`, whose references are replaced there. */
  adopt(key: string, other: RawConfigProperties): void {
    const value = other.get(key);
    if (value === undefined) this.values.delete(key);
    else this.values.set(key, value);
  }

  get(key: string): RawConfigValue | undefined {
    const found = this.values.get(currentKey(key));
    if (found === undefined || !found.value.includes('${')) return found;
    return { value: this.substitute(found.value, key, found.source, 0), source: found.source };
  }

  keys(): IterableIterator<string> {
    return this.values.keys();
  }

  private substitute(text: string, key: string, source: string, depth: number): string {
    if (depth > DEEPEST_SUBSTITUTION) {
      throw new ConfigError([{ key, value: text, source, expected: 'the value refers to itself' }]);
    }
    return text.replace(/\$\{([^{}$\s]+)\}/g, (whole, name: string) => {
      const value = this.lookUp(name);
      return value === undefined ? whole : this.substitute(value, key, source, depth + 1);
    });
  }

  private lookUp(name: string): string | undefined {
    const environment = /^env\.([^:-]+)(?:(:?-)(.*))?$/.exec(name);
    if (environment !== null) {
      const value = this.facts.environment[environment[1]!];
      const missing = value === undefined || (value === '' && environment[2] === ':-');
      return missing && environment[2] !== undefined ? environment[3] : value;
    }
    return this.facts.system[name] ?? this.values.get(currentKey(name))?.value;
  }
}

function currentKey(key: string): string {
  return DEPRECATED_KEYS.get(key) ?? key;
}
