import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';

/**
 * Implements `FileSystem.syncFileSystem`. The system call can take minutes and cannot be interrupted. In a thread, it would
 * keep this process from exiting and from releasing its locks, so another process makes it.
 */
export async function syncFileSystem(directory: string, signal: AbortSignal): Promise<void> {
  const child = spawn('sync', ['-f', resolve(directory)], { stdio: 'ignore' });
  try {
    const [code, killedBy] = await once(child, 'exit', { signal });
    if (code !== 0) throw new Error(`"sync -f ${directory}" has failed with ${killedBy ?? `exit code ${code}`}`);
  } finally {
    // The child may still fail to start after an abort.
    child.on('error', () => undefined).unref();
  }
}
