import { callWebHdfs, type FileStatus, namenodeOrigin, readFileBytes, webHdfsUrl } from '../api/index.js';
import { baseName, joinPath, runAndNotifyOnError } from '../shared/index.js';
import { mapConcurrentlyInOrder } from './map-concurrently.js';
import { enqueueTransfer, recordTransferProgress } from './queue.js';
import { readTreeContents } from './tree-contents.js';

/** Starts a browser download of a file. The data streams from a datanode and is not held in the page's memory. */
export function downloadFile(path: string): void {
  runAndNotifyOnError(async () => {
    // The browser does not tell the page why a download has failed, so the first byte is read here.
    await (await readFileBytes(path, { length: 1 })).arrayBuffer();
    save(`${namenodeOrigin.value}${webHdfsUrl('OPEN', path)}`, baseName(path));
  });
}

/** Saves files and directories as one ZIP archive, which the browser puts together on its disk. */
export function downloadAsZip(directory: string, entries: readonly FileStatus[]): void {
  const name = `${entries.length === 1 ? entries[0]?.pathSuffix : baseName(directory) || 'files'}.zip`;
  runAndNotifyOnError(async () => {
    enqueueTransfer({
      name,
      totalBytes: await bytesIn(directory, entries),
      work: async (transfer) => {
        const { signal } = transfer.stop;
        const { makeZip } = await import('client-zip');
        let bytes = 0;
        const count = new TransformStream<Uint8Array, Uint8Array>({
          transform(chunk, controller) {
            bytes += chunk.length;
            recordTransferProgress(transfer, bytes);
            controller.enqueue(chunk);
          },
        });
        const written = makeZip(readTreeContents(directory, entries, signal)).pipeTo(count.writable, { signal });
        const archive = new Response(count.readable).blob();
        // `written` fails with the cause, and `archive` only with "Failed to fetch".
        await Promise.allSettled([written, archive]);
        await written;
        saveBlob(await archive, name);
      },
    });
  });
}

const CONCURRENT_REQUESTS = 4;
/** How long a blob URL stays valid. The browser must start saving within this time. */
const KEPT_MS = 60_000;

/** The total size of the entries, including directory contents. Thousands of entries may be selected. */
async function bytesIn(directory: string, entries: readonly FileStatus[]): Promise<number> {
  let bytes = entries.reduce((sum, { type, length }) => (type === 'FILE' ? sum + length : sum), 0);
  const directories = entries.filter(({ type }) => type === 'DIRECTORY');
  const sums = mapConcurrentlyInOrder(directories, CONCURRENT_REQUESTS, ({ pathSuffix }) =>
    callWebHdfs<{ ContentSummary: { length: number } }>('GET', 'GETCONTENTSUMMARY', joinPath(directory, pathSuffix)),
  );
  for await (const { ContentSummary } of sums) bytes += ContentSummary.length;
  return bytes;
}

/** Starts a browser download of a blob. */
export function saveBlob(blob: Blob, name: string): void {
  const url = URL.createObjectURL(blob);
  save(url, name);
  setTimeout(() => URL.revokeObjectURL(url), KEPT_MS);
}

function save(url: string, name: string): void {
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
}
