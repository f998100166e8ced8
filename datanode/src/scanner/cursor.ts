import type { FileSystem } from '../store/index.js';

/** The position of the scan in a volume: the names of the directories and the file of the last checked replica. */
export interface ScanCursor {
  /** When this round over the volume began, by the wall clock. */
  roundStartMs: number;
  directory: string | null;
  subdirectory: string | null;
  entry: string | null;
  /** True when the round is over. */
  atEnd: boolean;
}

/** The fields of the file. Their values were not checked yet. */
type SavedCursor = Record<
  'lastSavedMs' | 'iterStartMs' | 'curFinalizedDir' | 'curFinalizedSubDir' | 'curEntry' | 'atEnd',
  unknown
>;

export function newScanCursor(nowMs: number): ScanCursor {
  return { roundStartMs: nowMs, directory: null, subdirectory: null, entry: null, atEnd: false };
}

/**
 * The cursor that was saved last. File and fields are those of HDFS (FsVolumeImpl.BlockIteratorState), so Apache's
 * datanode can continue where ours stopped, and the other way round. If the file cannot be read, a new round begins;
 * this costs only time.
 */
export async function readScanCursor(files: FileSystem, path: string, nowMs: number): Promise<ScanCursor> {
  const bytes = await files.readAll(path);
  const cursor = newScanCursor(nowMs);
  if (bytes === null) return cursor;
  const fields = parsed(bytes.toString('utf8'));
  if (fields === null || typeof fields.iterStartMs !== 'number') return cursor;
  // If the wall clock was set back, the next round must still begin in time.
  cursor.roundStartMs = Math.min(fields.iterStartMs, nowMs);
  cursor.directory = textOrNull(fields.curFinalizedDir);
  cursor.subdirectory = textOrNull(fields.curFinalizedSubDir);
  cursor.entry = textOrNull(fields.curEntry);
  cursor.atEnd = fields.atEnd === true;
  return cursor;
}

export function writeScanCursor(files: FileSystem, path: string, cursor: ScanCursor, nowMs: number): Promise<void> {
  const fields: SavedCursor = {
    lastSavedMs: nowMs,
    iterStartMs: cursor.roundStartMs,
    curFinalizedDir: cursor.directory,
    curFinalizedSubDir: cursor.subdirectory,
    curEntry: cursor.entry,
    atEnd: cursor.atEnd,
  };
  return files.replace(path, `${JSON.stringify(fields, null, 2)}\n`);
}

function parsed(text: string): Partial<SavedCursor> | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Partial<SavedCursor>) : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function textOrNull(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}
