import { isInTrashCheckpoint } from '@rfs/client/trash';
import { useEffect, useState } from 'preact/hooks';
import { callWebHdfs, errorMessageOf, type FileStatus } from '../api/index.js';
import { Dialog, formatBytes, formatCountWithNoun, joinPath, showDialog } from '../shared/index.js';
import { changeEntries, describeEntries, type EntryChange } from './change-entries.js';
import { restoreFromTrash, trashPath } from './trash.js';

/** Shows what would be deleted, then moves it to the trash or deletes it permanently. */
export function showDeleteDialog(directory: string, entries: readonly FileStatus[], then?: () => void): void {
  const paths = entries.map((entry) => joinPath(directory, entry.pathSuffix));
  showDialog(<DeleteDialog paths={paths} entries={entries} then={then} />);
}

interface Summary {
  readonly fileCount: number;
  readonly directoryCount: number;
  readonly length: number;
  readonly spaceConsumed: number;
}

/** The maximum number of entries whose sizes are fetched, because each needs a request. */
const MAX_COUNTED = 200;

interface DeleteProps {
  readonly paths: readonly string[];
  /** The statuses of the entries, from the directory listing. */
  readonly entries: readonly FileStatus[];
  readonly then: (() => void) | undefined;
}

function DeleteDialog({ paths, entries, then }: DeleteProps) {
  const [forever, setForever] = useState(paths.some(isInTrashCheckpoint));
  const [lost, setLost] = useState<string>();
  useEffect(() => {
    if (paths.length > MAX_COUNTED) setLost(listedText(entries));
    else contentsOf(paths).then(setLost, (error) => setLost(errorMessageOf(error)));
  }, [paths, entries]);
  const run = (cancel: AbortSignal): Promise<void> =>
    changeEntries(paths, { ...(forever ? PERMANENT_DELETION : createTrashChange()), cancel, afterwards: then });
  return (
    <Dialog
      title={`Delete ${describeEntries(paths)}?`}
      action={forever ? 'Delete permanently' : 'Move to trash'}
      danger
      isCancellable
      run={run}
    >
      <p>{lost === undefined ? 'Counting the contents…' : lost}</p>
      <label class="check">
        <input type="checkbox" checked={forever} onChange={(event) => setForever(event.currentTarget.checked)} />
        Delete permanently (skip the trash)
      </label>
    </Dialog>
  );
}

const PERMANENT_DELETION: EntryChange = {
  change: (path) => callWebHdfs('DELETE', 'DELETE', path, { recursive: true }),
  report: (what) => `Deleted ${what}.`,
};

/** A move to the trash, which remembers the entries so that it can be undone. */
function createTrashChange(): EntryChange {
  const inTrash = new Map<string, string>();
  const restore = (): Promise<void> =>
    changeEntries([...inTrash.keys()], {
      change: (path) => restoreFromTrash(inTrash.get(path) as string, path),
      report: (what) => `Restored ${what}.`,
    });
  return {
    change: async (path) => inTrash.set(path, await trashPath(path)),
    report: (what) => `Moved ${what} to the trash.`,
    undo: { text: 'Restore', run: restore },
  };
}

function listedText(entries: readonly FileStatus[]): string {
  const files = entries.filter(({ type }) => type !== 'DIRECTORY');
  const directories = entries.length - files.length;
  const size = formatBytes(files.reduce((sum, { length }) => sum + length, 0));
  const within =
    directories === 0
      ? ''
      : `, and ${formatCountWithNoun(directories, 'directory', 'directories')} with their contents`;
  return `${formatCountWithNoun(files.length, 'file')}, ${size}${within}.`;
}

async function contentsOf(paths: readonly string[]): Promise<string> {
  const found = await Promise.all(
    paths.map((path) => callWebHdfs<{ ContentSummary: Summary }>('GET', 'GETCONTENTSUMMARY', path)),
  );
  const add = (key: keyof Summary) => found.reduce((sum, { ContentSummary }) => sum + ContentSummary[key], 0);
  const directories = add('directoryCount');
  const within = directories === 0 ? '' : ` in ${formatCountWithNoun(directories, 'directory', 'directories')}`;
  return `${formatCountWithNoun(add('fileCount'), 'file')}${within}, ${formatBytes(add('length'))}, ${formatBytes(add('spaceConsumed'))} with all replicas.`;
}
