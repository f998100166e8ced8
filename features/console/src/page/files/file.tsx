import { Download, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { encodePath, type FileStatus } from '../api/index.js';
import { attempt, Button, Menu, nameOf, navigate, parentOf, sizeText, useRefusals } from '../parts/index.js';
import { Preview } from '../preview/index.js';
import { downloadFile } from '../transfers/index.js';
import { Blocks } from './blocks.jsx';
import { askCopy, askDelete, askMove, askRename } from './dialogs.jsx';
import { originOf, putBack } from './trash.js';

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
  const unreadable = useRefusals(path, status).read;
  const refusal = useRefusals(directory, status).remove([status]);
  const origin = originOf(path);
  const back = async () => {
    await putBack(path);
    navigate(`/files${encodePath(origin as string)}`, true);
  };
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
        {origin !== undefined && (
          <Button refusal={refusal} onClick={() => attempt(back)}>
            Restore
          </Button>
        )}
        <Button refusal={unreadable} onClick={() => downloadFile(path)}>
          <Download size={16} /> Download
        </Button>
        <Button
          refusal={refusal}
          onClick={() => askDelete(directory, [{ ...status, pathSuffix: nameOf(path) }], leave)}
        >
          <Trash2 size={16} /> Delete
        </Button>
        <Menu
          items={[
            { text: 'Rename…', refusal, run: () => askRename(path, leave) },
            { text: 'Move…', refusal, run: () => askMove([path], directory, leave) },
            { text: 'Copy…', refusal: unreadable, run: () => askCopy(path, status) },
          ]}
        >
          More
        </Menu>
        <span class="count">{sizeText(status.length)}</span>
      </div>
      <div class="file-body">
        {view === 'Content' ? (
          <Preview key={path} path={path} status={status} />
        ) : (
          <Blocks path={path} status={status} />
        )}
      </div>
    </section>
  );
}
