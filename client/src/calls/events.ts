import { posix } from 'node:path';
import { pause } from '@rfs/base/env';
import { systemClock } from '@rfs/base/system';
import { isPathWithin } from '@rfs/base/text';
import type { InotifyEvent } from '@rfs/client/dfs';
import type { EventCalls, WatchEvent, Watcher, WatchOptions } from '../api/index.js';
import { checkInteger, checkOptions, type Session } from '../session/index.js';
import { iterablePromise } from './iterable-promise.js';

const DEFAULT_INTERVAL_MS = 250;

/** The implementation of EventCalls. */
export function eventCalls(session: Session): EventCalls {
  return { watch: (path, options) => iterablePromise(openWatcher(session, path, options)) };
}

async function openWatcher(session: Session, path: string, given: WatchOptions | undefined): Promise<Watcher> {
  const options = checkOptions(given, ['recursive', 'cursor', 'interval']);
  const { recursive = false, interval = DEFAULT_INTERVAL_MS, signal } = options;
  checkInteger('interval', interval, 1);
  const { watched, cursor } = await session.call('watch', path, { signal }, async (watched, { inotify }) => ({
    watched,
    cursor: checkInteger('cursor', options.cursor ?? (await inotify.currentTxid())),
  }));

  const ended = AbortSignal.any(signal ? [signal, session.closed] : [session.closed]);

  async function* events(): AsyncGenerator<WatchEvent, void> {
    for (let txid = cursor; !session.closed.aborted;) {
      const page = await session.run({ syscall: 'watch', path }, signal, ({ inotify }) => inotify.after(txid));
      if (page === undefined) {
        await pause(systemClock, interval, ended);
        continue;
      }
      for (const batch of page.batches) {
        const wanted = batch.events.flatMap((event) => describe(event, watched, recursive) ?? []);
        // A cursor is a transaction id, so it cannot point between the events of one transaction.
        yield* wanted.map((event, at) => ({
          ...event,
          cursor: at === wanted.length - 1 ? batch.txid : batch.txid - 1,
        }));
      }
      txid = page.lastTxid;
    }
  }
  const iterator = events();
  return { cursor, [Symbol.asyncIterator]: () => iterator };
}

/** The event with the fields of `node:fs`; undefined when it does not concern the watched path. */
function describe(event: InotifyEvent, watched: string, recursive: boolean) {
  const movesTree = event.type === 'rename' || event.type === 'unlink';
  const nameOf = (path: string): string | undefined => {
    if (path === watched || (movesTree && isPathWithin(watched, path))) return posix.basename(watched);
    const prefix = watched === '/' ? '/' : `${watched}/`;
    if (!path.startsWith(prefix)) return undefined;
    const name = path.slice(prefix.length);
    return recursive || !name.includes('/') ? name : undefined;
  };
  const filename = (event.type === 'rename' ? nameOf(event.destination) : undefined) ?? nameOf(event.path);
  const eventType: WatchEvent['eventType'] = movesTree || event.type === 'create' ? 'rename' : 'change';
  return filename === undefined ? undefined : { ...event, eventType, filename };
}
