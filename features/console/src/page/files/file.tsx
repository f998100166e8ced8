import { isInTrashCheckpoint } from '@rfs/client/trash';
import { Download, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { encodePath, type FileStatus } from '../api/index.js';
import { Preview } from '../preview/index.js';
import {
  baseName,
  formatBytes,
  Menu,
  navigate,
  PermissionGatedButton,
  parentOf,
  runAndNotifyOnError,
  useDeniedOperations,
} from '../shared/index.js';
import { downloadFile } from '../transfers/index.js';
import { BlockLocationsView } from './blocks.jsx';
import { showDeleteDialog } from './delete-dialog.jsx';
import { showCopyDialog, showMoveDialog, showRenameDialog } from './dialogs.jsx';
import { restoreFromTrash } from './trash.js';

interface FileProps {
  readonly path: string;
  readonly status: FileStatus;
}

const VIEWS = ['Content', 'Blocks'] as const;

/** A file: what is in it, and where its blocks are. */
export function FileView({ path, status }: FileProps) {
  const [view, setView] = useState<(typeof VIEWS)[number]>('Content');
  const directory = parentOf(path);
  // After a move or delete, the file's URL is invalid, so navigate to its parent.
  const leave = () => navigate(`/files${encodePath(directory)}`, true);
  const unreadable = useDeniedOperations(path, status).read;
  const refusal = useDeniedOperations(directory, status).remove([status]);
  const back = async (): Promise<void> => navigate(`/files${encodePath(await restoreFromTrash(path))}`, true);
  return (
    <section class="file" aria-label="File">
      <div class="toolbar">
        <div class="switch">
          {VIEWS.map((each) => (
            <button key={each} type="button" aria-pressed={view === each} onClick={() => setView(each)}>
              {each}
            </button>
          ))}
        </div>
        {isInTrashCheckpoint(path) && (
          <PermissionGatedButton refusal={refusal} onClick={() => runAndNotifyOnError(back)}>
            Restore
          </PermissionGatedButton>
        )}
        <PermissionGatedButton refusal={unreadable} onClick={() => downloadFile(path)}>
          <Download size={16} /> Download
        </PermissionGatedButton>
        <PermissionGatedButton
          refusal={refusal}
          onClick={() => showDeleteDialog(directory, [{ ...status, pathSuffix: baseName(path) }], leave)}
        >
          <Trash2 size={16} /> Delete
        </PermissionGatedButton>
        <Menu
          items={[
            { text: 'Rename…', refusal, run: () => showRenameDialog(path, leave) },
            { text: 'Move…', refusal, run: () => showMoveDialog([path], directory, leave) },
            { text: 'Copy…', refusal: unreadable, run: () => showCopyDialog(path) },
          ]}
        >
          More
        </Menu>
        <span class="count">{formatBytes(status.length)}</span>
      </div>
      <div class="file-body">
        {view === 'Content' ? (
          <Preview key={path} path={path} status={status} />
        ) : (
          <BlockLocationsView path={path} status={status} />
        )}
      </div>
    </section>
  );
}
