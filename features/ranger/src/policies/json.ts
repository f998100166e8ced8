/** A Ranger document is unavailable or invalid. The message gives the location. */
export class RangerDocumentError extends Error {}

/**
 * An object in a document. A field that is absent or null has its default, because Ranger leaves out empty lists. A field of
 * the wrong type is a RangerDocumentError: if it were skipped, a denial could be lost.
 */
export class JsonObjectReader {
  private readonly fields: Readonly<Record<string, unknown>>;
  private readonly place: string;

  /** @param place the name of the value, for messages */
  constructor(value: unknown, place: string) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new RangerDocumentError(`${place} is not a JSON object`);
    }
    this.fields = value as Record<string, unknown>;
    this.place = place;
  }

  static parse(text: string, place: string): JsonObjectReader {
    try {
      return new JsonObjectReader(JSON.parse(text), place);
    } catch (error) {
      throw error instanceof SyntaxError ? new RangerDocumentError(`${place} is not valid JSON`) : error;
    }
  }

  get names(): string[] {
    return Object.keys(this.fields);
  }

  has(name: string): boolean {
    return Object.hasOwn(this.fields, name) && this.fields[name] !== null;
  }

  /** An error about this object. */
  error(what: string): RangerDocumentError {
    return new RangerDocumentError(`${this.place} ${what}`);
  }

  text(name: string, absent = ''): string {
    return this.read(name, absent, 'a text', (value) => typeof value === 'string');
  }

  number(name: string, absent: number): number {
    return this.read(name, absent, 'an integer', Number.isSafeInteger);
  }

  flag(name: string, absent = false): boolean {
    return this.read(name, absent, 'true or false', (value) => typeof value === 'boolean');
  }

  /** A value of any simple type as a text. Ranger writes options with and without quotes. */
  option(name: string): string {
    return String(this.read(name, '', 'a simple value', (value) => typeof value !== 'object'));
  }

  texts(name: string): string[] {
    return this.list(name, 'texts', (value) => typeof value === 'string');
  }

  numbers(name: string): number[] {
    return this.list(name, 'integers', Number.isSafeInteger);
  }

  object(name: string): JsonObjectReader {
    return new JsonObjectReader(this.has(name) ? this.fields[name] : {}, `${this.place}.${name}`);
  }

  objects(name: string): JsonObjectReader[] {
    const values = this.read<unknown[]>(name, [], 'a list', Array.isArray);
    return values.map((value, at) => new JsonObjectReader(value, `${this.place}.${name}[${at}]`));
  }

  private list<T>(name: string, of: string, fits: (value: unknown) => boolean): T[] {
    return this.read<T[]>(name, [], `a list of ${of}`, (value) => Array.isArray(value) && value.every(fits));
  }

  private read<T>(name: string, absent: T, expected: string, fits: (value: unknown) => boolean): T {
    if (!this.has(name)) return absent;
    if (!fits(this.fields[name])) throw new RangerDocumentError(`${this.place}.${name} is not ${expected}`);
    return this.fields[name] as T;
  }
}
