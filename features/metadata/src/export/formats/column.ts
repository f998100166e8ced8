/**
 * The type of a column. `text`: different in most rows. `word`: text with few different values. `integer` and `long`:
 * whole numbers of 32 and 64 bits. `time`: ms since the epoch. `flag`: true or false.
 */
export type ColumnKind = 'text' | 'word' | 'integer' | 'long' | 'time' | 'flag';

/** The declaration of a column. */
export interface ColumnDefinition {
  readonly name: string;
  readonly kind: ColumnKind;
  /** True if the column is nullable. Only for `word`, numeric and `time` columns. */
  readonly optional: boolean;
}

const SHORT_BYTES = 128;

/** Texts, as UTF-8 bytes one after the other. Every row has one. */
export class TextColumn {
  readonly facts: ColumnDefinition;
  /** If false, the column stores no values and only counts rows. */
  isUsed = true;
  bytes = Buffer.allocUnsafeSlow(1 << 16);
  /** The text of row `i` is between `ends[i]` and `ends[i + 1]`. */
  ends = new Int32Array(1 << 10);
  rows = 0;

  constructor(facts: ColumnDefinition) {
    this.facts = facts;
  }

  add(source: Uint8Array, start: number, end: number): void {
    if (!this.isUsed) {
      this.rows++;
      return;
    }
    let at = this.ends[this.rows] as number;
    if (at + end - start > this.bytes.length) this.grow(at + end - start);
    const { bytes } = this;
    // PERF: most texts are short, and for those a loop takes less time than a call of `set`.
    if (end - start <= SHORT_BYTES) for (let from = start; from < end; from++) bytes[at++] = source[from] as number;
    else {
      bytes.set(source.subarray(start, end), at);
      at += end - start;
    }
    if (++this.rows === this.ends.length) this.ends = enlarged(this.ends, new Int32Array(this.rows * 2));
    this.ends[this.rows] = at;
  }

  get textBytes(): number {
    return this.isUsed ? (this.ends[this.rows] as number) : 0;
  }

  textAt(row: number): string {
    return this.bytes.toString('utf8', this.ends[row], this.ends[row + 1]);
  }

  clear(): void {
    this.rows = 0;
  }

  private grow(needed: number): void {
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, this.bytes.length * 2));
    this.bytes.copy(grown);
    this.bytes = grown;
  }
}

/** The dictionary code of a null value. */
export const NULL_DICTIONARY_CODE = -1;

/** A dictionary-encoded text column: each row stores an index into the list of distinct values (`words`). */
export class DictionaryColumn {
  readonly facts: ColumnDefinition;
  isUsed = true;
  /** PERF: false for a format without dictionaries. Then `words` may have a word twice, and long ones are not hashed. */
  isDictionary = true;
  readonly words: string[] = [];
  codes = new Int32Array(1 << 10);
  rows = 0;
  /** About the size of the words of all rows, because text formats repeat them. */
  textBytes = 0;
  private readonly known = new Map<string, number>();
  private last: string | null = null;
  private lastCode = NULL_DICTIONARY_CODE;

  constructor(facts: ColumnDefinition) {
    this.facts = facts;
  }

  add(word: string | null): void {
    if (!this.isUsed) {
      this.rows++;
      return;
    }
    // PERF: neighbours often have the same owner, group or directory.
    if (word !== this.last) {
      this.lastCode = word === null ? NULL_DICTIONARY_CODE : this.codeOf(word);
      this.last = word;
    }
    if (this.rows === this.codes.length) this.codes = enlarged(this.codes, new Int32Array(this.rows * 2));
    this.codes[this.rows++] = this.lastCode;
    this.textBytes += word?.length ?? 0;
  }

  textAt(row: number): string | null {
    const code = this.codes[row] as number;
    return code === NULL_DICTIONARY_CODE ? null : (this.words[code] as string);
  }

  clear(): void {
    this.rows = 0;
    this.textBytes = 0;
    this.words.length = 0;
    this.known.clear();
    this.last = null;
    this.lastCode = NULL_DICTIONARY_CODE;
  }

  private codeOf(word: string): number {
    if (!this.isDictionary) return this.words.push(word) - 1;
    let code = this.known.get(word);
    if (code === undefined) {
      code = this.words.push(word) - 1;
      this.known.set(word, code);
    }
    return code;
  }
}

/** Numbers, times and flags. NaN means no value. */
export class NumberColumn {
  readonly facts: ColumnDefinition;
  isUsed = true;
  readonly textBytes = 0;
  values = new Float64Array(1 << 10);
  rows = 0;

  constructor(facts: ColumnDefinition) {
    this.facts = facts;
  }

  add(value: number): void {
    if (!this.isUsed) {
      this.rows++;
      return;
    }
    if (this.rows === this.values.length) this.values = enlarged(this.values, new Float64Array(this.rows * 2));
    this.values[this.rows++] = value;
  }

  clear(): void {
    this.rows = 0;
  }
}

export type Column = TextColumn | DictionaryColumn | NumberColumn;

function enlarged<A extends Int32Array | Float64Array>(old: A, grown: A): A {
  grown.set(old);
  return grown;
}
