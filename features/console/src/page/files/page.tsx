import { PanelRight } from 'lucide-preact';
import { useCallback, useState } from 'preact/hooks';
import { getFileStatus } from '../api/index.js';
import { DetailsPanel } from '../details/index.js';
import { Breadcrumbs, filePathFromRoute, useRequest } from '../shared/index.js';
import { DirectoryView } from './directory.jsx';
import { FileView } from './file.jsx';
import { listingReloadCounter, reloadListings, useListing } from './listing.js';

/** The page of a directory or file, with the details panel beside it. */
export function FilesPage() {
  const path = filePathFromRoute('/files');
  const changes = listingReloadCounter();
  const { value: status, failure } = useRequest(() => getFileStatus(path), [path, changes]);
  // Most paths are directories, so the listing is requested before the type is known. The listing of a file has one
  // entry without a name.
  const listing = useListing(path);
  const isDirectory = status?.type === 'DIRECTORY' || Boolean(listing.entries[0]?.pathSuffix);
  const [open, setOpen] = useState(false);
  const [entry, setEntry] = useState<{ readonly page: string; readonly path: string }>();
  // After navigation, the panel stays open and shows the new path instead of the selected entry.
  const shown = entry?.page === path ? entry.path : path;
  const pointTo = useCallback(
    (to: string | undefined) => setEntry(to === undefined ? to : { page: path, path: to }),
    [path],
  );
  const show = (of: string) => {
    pointTo(of);
    setOpen(true);
  };
  return (
    <div class="files-page">
      <div class="files">
        <header class="page-head">
          <Breadcrumbs path={path} page="/files" />
          <button type="button" aria-pressed={open} onClick={() => setOpen(!open)}>
            <PanelRight size={16} /> Details
          </button>
        </header>
        {failure !== undefined && (
          <p class="failure page-failure" role="alert">
            {failure}
          </p>
        )}
        {isDirectory && <DirectoryView path={path} listing={listing} pointTo={pointTo} showDetails={show} />}
        {status?.type === 'FILE' && <FileView path={path} status={status} />}
      </div>
      {open && <DetailsPanel path={shown} changes={changes} changed={reloadListings} close={() => setOpen(false)} />}
    </div>
  );
}
