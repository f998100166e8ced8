import { isInTrashCheckpoint } from '@rfs/client/trash';
import { FolderPlus, Search, Trash2, Upload } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { encodePath, type FileStatus } from '../api/index.js';
import {
  type DeniedOperations,
  formatCount,
  joinPath,
  Menu,
  type MenuItem,
  navigate,
  PermissionGatedButton,
  parentOf,
  runAndNotifyOnError,
  showNotification,
  useDeniedOperations,
} from '../shared/index.js';
import { downloadAsZip, downloadFile, uploadDropped, uploadFiles } from '../transfers/index.js';
import { changeEntries } from './change-entries.js';
import { showDeleteDialog } from './delete-dialog.jsx';
import {
  showBulkCopyDialog,
  showCopyDialog,
  showMoveDialog,
  showNewDirectoryDialog,
  showRenameDialog,
} from './dialogs.jsx';
import { useDirectorySizes } from './directory-sizes.js';
import { DirectoryTable } from './directory-table.jsx';
import { type DirectoryListing, listingReloadCounter, scheduleListingReload, useSortedEntries } from './listing.js';
import { useSelection } from './selection.js';
import type { SortOrder } from './sort.js';
import { findTrashDirectory, restoreFromTrash } from './trash.js';

interface DirectoryProps {
  readonly path: string;
  readonly listing: DirectoryListing;
  /** Called with the selected path if exactly one entry is selected. */
  readonly pointTo: (path: string | undefined) => void;
  /** Opens the details panel for an entry, or for the directory itself. */
  readonly showDetails: (path: string) => void;
}

/** A directory: its entries, and what can be done with them. */
export function DirectoryView({ path, listing: { entries, complete, failure }, pointTo, showDetails }: DirectoryProps) {
  const [filter, setFilter] = useState('');
  const [order, setOrder] = useState<SortOrder>({ key: 'name', down: false });
  const rows = useSortedEntries(useDirectorySizes(path, entries), filter, order);
  const refusals = useDeniedOperations(path, listingReloadCounter());
  const selection = useSelection(path, rows);
  const { names } = selection;
  const chosen = useMemo(
    () => (names.size === 0 ? [] : rows.filter((entry) => names.has(entry.pathSuffix))),
    [rows, names],
  );
  const only = chosen.length === 1 ? joinPath(path, (chosen[0] as FileStatus).pathSuffix) : undefined;
  useEffect(() => pointTo(only), [only, pointTo]);
  const filterBox = useRef<HTMLInputElement>(null);
  // Clear the filter when the user navigates to another directory.
  useEffect(() => setFilter(''), [path]);

  const act = (key: string): boolean => {
    const active = rows[selection.active];
    const those = chosen.length > 0 || active === undefined ? chosen : [active];
    const refusal = { n: refusals.create, Delete: refusals.remove(those), F2: refusals.remove(those) }[key];
    if (refusal !== undefined) showNotification(refusal);
    else if (key === '/') filterBox.current?.focus();
    else if (key === 'n') showNewDirectoryDialog(path);
    else if (key === 'Delete' && those.length > 0) showDeleteDialog(path, those);
    else if (key === 'F2' && those[0] !== undefined) showRenameDialog(joinPath(path, those[0].pathSuffix));
    else if (key === 'i') showDetails(those[0] === undefined ? path : joinPath(path, those[0].pathSuffix));
    else return false;
    return true;
  };

  return (
    <DropZone path={path} refusal={refusals.create}>
      <div class="toolbar">
        <input
          ref={filterBox}
          type="search"
          placeholder="Filter, or enter a path"
          aria-label="Filter, or enter a path"
          value={filter}
          onInput={(event) => setFilter(event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key !== 'Enter' || !filter.startsWith('/')) return;
            navigate(`/files${encodePath(filter)}`);
            setFilter('');
          }}
        />
        {filter.trim() !== '' && !filter.startsWith('/') && (
          <button
            type="button"
            onClick={() => navigate(`/query?${new URLSearchParams({ name: filter.trim(), path })}`)}
          >
            <Search size={16} /> Search subdirectories
          </button>
        )}
        {chosen.length > 0 ? (
          <ChosenActions path={path} chosen={chosen} refusal={refusals.remove(chosen)} showDetails={showDetails} />
        ) : (
          <DirectoryActions path={path} refusal={refusals.create} />
        )}
        <span class="count" role="status">
          {countOf(rows.length, entries.length, chosen.length, complete)}
        </span>
      </div>
      {failure === undefined ? null : (
        <p class="failure" role="alert">
          {failure}
        </p>
      )}
      {complete && failure === undefined && entries.length === 0 && (
        <p class="empty">
          This directory is empty.{refusals.create === undefined && ' Drop files or directories to upload them.'}
        </p>
      )}
      {entries.length > 0 && (
        <DirectoryTable path={path} rows={rows} order={order} reorder={setOrder} selection={selection} act={act} />
      )}
    </DropZone>
  );
}

interface ActionProps {
  readonly path: string;
  /** Why the user may not change the directory in this way. */
  readonly refusal: DeniedOperations['create'];
}

function DirectoryActions({ path, refusal }: ActionProps) {
  const files = useRef<HTMLInputElement>(null);
  const directory = useRef<HTMLInputElement | null>(null);
  const whole = (input: HTMLInputElement | null) => {
    directory.current = input;
    if (input !== null) input.webkitdirectory = true;
  };
  const take = (event: Event) => {
    const input = event.currentTarget as HTMLInputElement;
    uploadFiles(path, input.files ?? [], scheduleListingReload);
    input.value = '';
    if (input.webkitdirectory)
      showNotification(
        'The browser has left out empty directories, if any. To include them, drop the directory on the list.',
      );
  };
  return (
    <>
      <Menu
        items={[
          { text: 'Files…', refusal, run: () => files.current?.click() },
          { text: 'A directory…', refusal, run: () => directory.current?.click() },
        ]}
      >
        <Upload size={16} /> Upload
      </Menu>
      <PermissionGatedButton refusal={refusal} onClick={() => showNewDirectoryDialog(path)}>
        <FolderPlus size={16} /> New directory
      </PermissionGatedButton>
      <button type="button" onClick={() => runAndNotifyOnError(() => openTrash(path))}>
        <Trash2 size={16} /> Trash
      </button>
      <input ref={files} type="file" multiple hidden aria-label="Files to upload" onChange={take} />
      <input ref={whole} type="file" hidden aria-label="Directory to upload" onChange={take} />
    </>
  );
}

async function openTrash(from: string): Promise<void> {
  const directory = await findTrashDirectory(from);
  if (directory === undefined) showNotification('The trash is empty.');
  else navigate(`/files${encodePath(directory)}`);
}

function restoreAll(paths: readonly string[]): Promise<void> {
  let restored = '';
  return changeEntries(paths, {
    change: async (path) => {
      restored = await restoreFromTrash(path);
    },
    report: (what) => (paths.length === 1 ? `Restored ${restored}.` : `Restored ${what} to ${parentOf(restored)}.`),
  });
}

interface ChosenProps extends ActionProps, Pick<DirectoryProps, 'showDetails'> {
  readonly chosen: readonly FileStatus[];
}

function ChosenActions({ path, chosen, refusal, showDetails }: ChosenProps) {
  const only = chosen.length === 1 ? chosen[0] : undefined;
  const first = joinPath(path, (chosen[0] as FileStatus).pathSuffix);
  // Computed lazily, because the selection may be large.
  const paths = () => chosen.map((entry) => joinPath(path, entry.pathSuffix));
  const more: MenuItem[] = [{ text: 'Move…', refusal, run: () => showMoveDialog(paths(), path) }];
  if (only !== undefined) {
    more.unshift({ text: 'Rename…', refusal, run: () => showRenameDialog(first) });
    if (only.type !== 'SYMLINK') more.push({ text: 'Copy…', run: () => showCopyDialog(first) });
    more.push({ text: 'Details', run: () => showDetails(first) });
  } else more.push({ text: 'Copy…', run: () => showBulkCopyDialog(path, chosen) });
  return (
    <>
      {isInTrashCheckpoint(first) && (
        <PermissionGatedButton refusal={refusal} onClick={() => runAndNotifyOnError(() => restoreAll(paths()))}>
          Restore
        </PermissionGatedButton>
      )}
      <button type="button" onClick={() => (only?.type === 'FILE' ? downloadFile(first) : downloadAsZip(path, chosen))}>
        Download
      </button>
      <PermissionGatedButton refusal={refusal} onClick={() => showDeleteDialog(path, chosen)}>
        <Trash2 size={16} /> Delete
      </PermissionGatedButton>
      <Menu items={more}>More</Menu>
    </>
  );
}

interface DropZoneProps extends ActionProps {
  readonly children: ComponentChildren;
}

/** Files and directories that are dropped here are uploaded. */
function DropZone({ path, refusal, children }: DropZoneProps) {
  const [over, setOver] = useState(false);
  const drop = (event: DragEvent) => {
    event.preventDefault();
    setOver(false);
    const { dataTransfer } = event;
    if (refusal !== undefined) showNotification(refusal);
    else if (dataTransfer !== null) runAndNotifyOnError(() => uploadDropped(path, dataTransfer, scheduleListingReload));
  };
  return (
    <section
      class={over ? 'directory drop' : 'directory'}
      aria-label="Directory"
      onDragOver={(event) => {
        event.preventDefault();
        setOver(true);
      }}
      onDragLeave={(event) => {
        if (!event.currentTarget.contains(event.relatedTarget as Node | null)) setOver(false);
      }}
      onDrop={drop}
    >
      {children}
    </section>
  );
}

function countOf(shown: number, all: number, chosen: number, complete: boolean): string {
  if (chosen > 0) return `${formatCount(chosen)} of ${formatCount(shown)} selected`;
  const some = shown === all ? formatCount(all) : `${formatCount(shown)} of ${formatCount(all)}`;
  return complete ? `${some} ${all === 1 ? 'entry' : 'entries'}` : `${some} so far…`;
}
