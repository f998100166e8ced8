import type { JsonObjectReader, RangerDocumentError } from './json.js';

/** The warnings go into the log with the policies, so their number and length are limited. */
const MAX_WARNINGS = 10;
const MAX_WARNING_LENGTH = 300;

/** Collects non-fatal problems in Ranger's documents. */
export class PolicyFindingCollector {
  /** The first warning of each kind, by the kind. */
  private readonly found = new Map<string, string>();
  private readonly isStrict: boolean;

  /** @param isStrict see PluginSettings */
  constructor(isStrict: boolean) {
    this.isStrict = isStrict;
  }

  get warnings(): string[] {
    return [...this.found.values()];
  }

  /** Reports a part that Ranger ignores, and that may have been meant as a denial. Throws RangerDocumentError for a strict source. */
  ignored(json: JsonObjectReader, what: string): void {
    if (this.isStrict) throw json.error(what);
    this.warn(json.error(what), what);
  }

  /** Reports an error that affects no decision. */
  warn({ message }: RangerDocumentError, kind = message): void {
    if (this.found.size < MAX_WARNINGS && !this.found.has(kind))
      this.found.set(kind, message.slice(0, MAX_WARNING_LENGTH));
  }
}
