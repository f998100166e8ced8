import { callWebHdfs, exists, writeFile } from '../api/index.js';
import { joinPath } from '../shared/index.js';
import {
  enqueueTransfer,
  type FileTransfer,
  listAsStopped,
  nextCancellation,
  orListAsFailed,
  recordTransferProgress,
  UploadTargetExistsError,
} from './queue.js';

/** A local file, and its destination relative to the target directory. */
interface Wanted {
  readonly file: File;
  readonly path: string;
}

/** Uploads the files or the directory tree chosen in the browser's file picker. */
export function uploadFiles(directory: string, files: Iterable<File>, ended: () => void): void {
  for (const file of files) send({ file, path: joinPath(directory, file.webkitRelativePath || file.name) }, ended);
}

/** Uploads what was dropped: files and whole directories, empty ones too. */
export async function uploadDropped(directory: string, dropped: DataTransfer, ended: () => void): Promise<void> {
  // The item list is valid only during the drop event, so read it synchronously. Items from another page have no entry.
  const items = [...dropped.items].map((item) => item.webkitGetAsEntry() ?? item.getAsFile());
  const cancel = nextCancellation();
  for (const item of items) {
    if (cancel.aborted) return listAsStopped(directory);
    if (item instanceof File) uploadFiles(directory, [item], ended);
    else if (item !== null) await walk(directory, item, ended, cancel);
  }
}

function walk(directory: string, entry: FileSystemEntry, ended: () => void, cancel: AbortSignal): Promise<void> {
  const path = joinPath(directory, entry.name);
  return orListAsFailed(path, () => uploadEntry(path, entry, ended, cancel));
}

async function uploadEntry(
  path: string,
  entry: FileSystemEntry,
  ended: () => void,
  cancel: AbortSignal,
): Promise<void> {
  if (entry.isFile) {
    const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
    send({ file, path }, ended, cancel);
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  const read = () => new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
  let count = 0;
  // The browser returns 100 entries per call, and an empty batch at the end.
  for (let some = await read(); some.length > 0; some = await read()) {
    count += some.length;
    for (const each of some) {
      if (cancel.aborted) return listAsStopped(path);
      await walk(path, each, ended, cancel);
    }
  }
  if (count === 0) {
    await callWebHdfs('PUT', 'MKDIRS', path);
    ended();
  }
}

function send({ file, path }: Wanted, ended: () => void, cancel?: AbortSignal): void {
  const write = async (transfer: FileTransfer, overwrite: boolean) => {
    const sent = (bytes: number) => recordTransferProgress(transfer, bytes);
    await writeFile(path, file, { overwrite, signal: transfer.stop.signal, sent }).finally(ended);
  };
  enqueueTransfer(
    {
      name: path,
      totalBytes: file.size,
      work: async (transfer) => {
        // Checked first, so that gigabytes are not uploaded only to be refused.
        if (await exists(path)) throw new UploadTargetExistsError('A file with this name already exists.');
        await write(transfer, false);
      },
      replace: (transfer) => write(transfer, true),
    },
    cancel,
  );
}
