import { useEffect, useState } from 'preact/hooks';
import { type FileStatus, hdfs, statusOf } from '../api/index.js';
import { counted, Dialog, join, nameOf, notify, showDialog, sizeText } from '../parts/index.js';
import { copy } from '../transfers/index.js';
import { fileArrived, filesChanged } from './listing.js';
import { move, moveToTrash, originOf, putBack } from './trash.js';

/** Asks for the name of a new directory and makes it. */
export function askNewDirectory(directory: string): void {
  showDialog(
    <NameDialog
      title="New directory"
      label="Name"
      action="Create"
      initial=""
      run={async (name) => {
        await hdfs('PUT', 'MKDIRS', join(directory, name));
        filesChanged();
      }}
    />,
  );
}

/**
 * Asks for another name.
 * @param then what the page does when it is done
 */
export function askRename(path: string, then = filesChanged): void {
  const directory = path.slice(0, path.lastIndexOf('/'));
  showDialog(
    <NameDialog
      title={`Rename ${nameOf(path)}`}
      label="New name"
      action="Rename"
      initial={nameOf(path)}
      run={async (name) => {
        await move(path, `${directory}/${name}`);
        then();
      }}
    />,
  );
}

/** Prompts for the directory into which entries are moved. */
export function askMove(paths: readonly string[], from: string, then = filesChanged): void {
  showDialog(
    <NameDialog
      title={`Move ${whatOf(paths)}`}
      label="Destination directory"
      action="Move"
      initial={from}
      run={async (directory) => {
        for (const path of paths) await move(path, join(directory, nameOf(path)));
        then();
        notify(`Moved ${whatOf(paths)} to ${directory}.`);
      }}
    />,
  );
}

/** Prompts for the destination of a copy of a file or directory. */
export function askCopy(path: string, status: FileStatus): void {
  showDialog(
    <NameDialog
      title={`Copy ${nameOf(path)}`}
      label="Destination path"
      action="Copy"
      initial={`${path}.copy`}
      run={(target) => copy(path, target, status, fileArrived)}
    />,
  );
}

/** Prompts for the directory into which entries are copied. */
export function askCopyAll(from: string, entries: readonly FileStatus[]): void {
  showDialog(
    <NameDialog
      title={`Copy ${counted(entries.length, 'entry', 'entries')}`}
      label="Destination directory"
      action="Copy"
      initial={from}
      run={async (directory) => {
        const { type } = await statusOf(directory);
        if (type !== 'DIRECTORY') throw new Error(`${directory} is not a directory.`);
        for (const entry of entries) {
          await copy(join(from, entry.pathSuffix), join(directory, entry.pathSuffix), entry, fileArrived);
        }
      }}
    />,
  );
}

interface NameDialogProps {
  readonly title: string;
  readonly label: string;
  readonly action: string;
  readonly initial: string;
  readonly run: (value: string) => Promise<unknown>;
}

function NameDialog({ title, label, action, initial, run }: NameDialogProps) {
  const [value, setValue] = useState(initial);
  return (
    <Dialog title={title} action={action} disabled={value === '' || value === initial} run={() => run(value)}>
      <label>
        {label}
        <input value={value} onInput={(event) => setValue(event.currentTarget.value)} spellcheck={false} />
      </label>
    </Dialog>
  );
}

/** Shows what would be deleted, then moves it to the trash or deletes it permanently. */
export function askDelete(directory: string, entries: readonly FileStatus[], then = filesChanged): void {
  const paths = entries.map((entry) => join(directory, entry.pathSuffix));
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
  readonly then: () => void;
}

function DeleteDialog({ paths, entries, then }: DeleteProps) {
  const inTrash = paths.some((path) => originOf(path) !== undefined);
  const [forever, setForever] = useState(inTrash);
  const [lost, setLost] = useState<string>();
  useEffect(() => {
    if (paths.length > MAX_COUNTED) setLost(listedText(entries));
    else contentsOf(paths).then(setLost, () => setLost(''));
  }, [paths, entries]);
  const run = async () => {
    if (forever) {
      for (const path of paths) await hdfs('DELETE', 'DELETE', path, { recursive: true });
      then();
      notify(`Deleted ${whatOf(paths)}.`);
      return;
    }
    const moved: (readonly [string, string])[] = [];
    try {
      for (const path of paths) moved.push([await moveToTrash(path), path]);
    } finally {
      then();
    }
    const undo = async () => {
      for (const [at, from] of moved) await putBack(at, from);
      filesChanged();
    };
    notify(`Moved ${whatOf(paths)} to the trash.`, { text: 'Restore', run: undo });
  };
  return (
    <Dialog
      title={`Delete ${whatOf(paths)}?`}
      action={forever ? 'Delete permanently' : 'Move to trash'}
      danger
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

function listedText(entries: readonly FileStatus[]): string {
  const files = entries.filter(({ type }) => type !== 'DIRECTORY');
  const directories = entries.length - files.length;
  const size = sizeText(files.reduce((sum, { length }) => sum + length, 0));
  const within =
    directories === 0 ? '' : `, and ${counted(directories, 'directory', 'directories')} with their contents`;
  return `${counted(files.length, 'file')}, ${size}${within}.`;
}

async function contentsOf(paths: readonly string[]): Promise<string> {
  const found = await Promise.all(
    paths.map((path) => hdfs<{ ContentSummary: Summary }>('GET', 'GETCONTENTSUMMARY', path)),
  );
  const add = (key: keyof Summary) => found.reduce((sum, { ContentSummary }) => sum + ContentSummary[key], 0);
  const directories = add('directoryCount');
  const within = directories === 0 ? '' : ` in ${counted(directories, 'directory', 'directories')}`;
  return `${counted(add('fileCount'), 'file')}${within}, ${sizeText(add('length'))}, ${sizeText(add('spaceConsumed'))} with all replicas.`;
}

function whatOf(paths: readonly string[]): string {
  return paths.length === 1 ? nameOf(paths[0] as string) : counted(paths.length, 'entry', 'entries');
}
