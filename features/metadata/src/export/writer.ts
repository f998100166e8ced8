/** The text limit of a row group in columnar formats. */
export const MAX_ROW_GROUP_TEXT_BYTES = 32 << 20;
/** PERF: line-based formats have no visible row groups, and small batches are faster to write. */
export const MAX_LINE_BATCH_TEXT_BYTES = 1 << 20;

/** Writes the rows of a table in a file format. It gets the columns when it is created. */
export interface TableWriter {
  /** A group ends early with this much text, because a row can have a long path and megabytes of attributes. */
  readonly groupTextBytes: number;
  /** Encodes the buffered rows as a row group. */
  group(): Uint8Array;
  /** Encodes the footer. Formats with file-level metadata store `facts` in it. */
  end(facts: Readonly<Record<string, string>>): Uint8Array;
}
