// Writes an image of the running namenode's store into an open file, and answers with its facts. See `fetchImage`.

import { serveParent } from '@rfs/base/threads';
import { openStored } from '@rfs/namenode/namespace';
import { openView } from '@rfs/namenode/store';
import { NEWEST_LAYOUT } from '@rfs/protocol/layouts';
import type { ImageThread } from './fetch.js';
import { writeImageFiles } from './image-file.js';

serveParent({
  write(location, file, scratchDirectory) {
    const view = openView(location);
    try {
      const namespace = view && openStored(view);
      if (namespace === undefined)
        throw new Error('this namenode has no filesystem yet, or has just received a new state');
      return writeImageFiles([file], namespace, {
        txid: namespace.state.appliedIndex,
        layout: NEWEST_LAYOUT,
        scratchDirectory,
      });
    } finally {
      view?.close();
    }
  },
} satisfies ImageThread);
