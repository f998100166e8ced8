// Writes an image of the running namenode's store into an open file, and replies with its metadata. See `createImageOfLiveStore`.

import type { StoreReader } from '@rfs/base/store';
import { serveParent } from '@rfs/base/threads';
import { openReadOnlyNamespace } from '@rfs/namenode/namespace';
import { openReadOnlyStoreView } from '@rfs/namenode/store';
import { NEWEST_LAYOUT_VERSION } from '@rfs/protocol/layout-versions';
import { writeImageFiles } from './image-file.js';
import type { ImageWriterThreadCalls } from './live-image.js';

/** A reader that throws as soon as `stopped` is set. */
function cancellable(view: StoreReader, stopped: Int32Array): StoreReader {
  const checked = (): StoreReader => {
    if (Atomics.load(stopped, 0) === 1) throw new Error('the download was aborted');
    return view;
  };
  return { get: (...args) => checked().get(...args), range: (...args) => checked().range(...args) };
}

serveParent({
  write(location, file, scratchDirectory, stopped) {
    const view = openReadOnlyStoreView(location);
    try {
      const namespace = view && openReadOnlyNamespace(cancellable(view, stopped));
      if (namespace === undefined)
        throw new Error('this namenode has no file system yet, or has just installed a snapshot');
      return writeImageFiles([file], namespace, {
        txid: namespace.state.appliedIndex,
        layout: NEWEST_LAYOUT_VERSION,
        scratchDirectory,
      });
    } finally {
      view?.close();
    }
  },
} satisfies ImageWriterThreadCalls);
