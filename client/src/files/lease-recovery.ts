import { pause } from '@rfs/base/env';
import { unrefClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';

const POLL_MS = 100;

/** Waits until the namenode has recovered the last block of a file, and has closed it. */
export async function waitForFileClosed(client: DfsClient, path: string): Promise<void> {
  while (!(await client.isFileClosed(path))) await pause(unrefClock, POLL_MS, client.signal);
}
