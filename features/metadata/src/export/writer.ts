/** For the formats whose readers see the groups of rows. */
export const COLUMNAR_GROUP_TEXT_BYTES = 32 << 20;
/** PERF: the groups of a format with lines are invisible, and small ones are written in less time. */
export const LINES_GROUP_TEXT_BYTES = 1 << 20;

/** Writes the rows of a table in a file format. It gets the columns when it is created. */
export interface TableWriter {
  /** A group ends early with this much text, because a row can have a long path and megabytes of attributes. */
  readonly groupTextBytes: number;
  /** The bytes for the rows that the columns have now. */
  group(): Uint8Array;
  /** The end of the file. Formats that have room for facts about the whole file contain them. */
  end(facts: Readonly<Record<string, string>>): Uint8Array;
}
