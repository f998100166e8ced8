import { errorMessageOf } from '../api/index.js';
import {
  baseName,
  formatCount,
  formatCountWithNoun,
  type NotificationAction,
  showFailureNotification,
  showNotification,
} from '../shared/index.js';
import { reloadListings } from './listing.js';

export interface EntryChange {
  readonly change: (path: string) => Promise<unknown>;
  /** The sentence that reports the change, such as "Deleted 3 entries." for `what` = "3 entries". */
  readonly report: (what: string) => string;
  readonly undo?: NotificationAction;
  readonly cancel?: AbortSignal;
  /** What the page does if something has changed. By default, it reloads the listing. */
  readonly afterwards?: (() => void) | undefined;
}

/**
 * Changes entries one by one, and reports what has happened. As in the shell, a refused entry does not stop the others.
 * @throws Error if every entry was refused
 */
export async function changeEntries(
  paths: readonly string[],
  { change, report, undo, cancel, afterwards = reloadListings }: EntryChange,
): Promise<void> {
  const failures: string[] = [];
  let changed = 0;
  for (const path of paths) {
    if (cancel?.aborted) break;
    try {
      await change(path);
      changed++;
    } catch (error) {
      failures.push(errorMessageOf(error));
    }
  }
  if (changed > 0) afterwards();
  else reloadListings();
  if (changed === paths.length) return showNotification(report(describeEntries(paths)), undo);
  const failed =
    failures.length > 1 ? `${formatCount(failures.length)} have failed. The first: ${failures[0]}` : failures[0];
  if (failures.length === paths.length) throw new Error(failed);
  const sentences = [report(`${formatCount(changed)} of ${formatCountWithNoun(paths.length, 'entry', 'entries')}`)];
  if (changed + failures.length < paths.length) sentences.push('The rest was cancelled.');
  showFailureNotification([...sentences, failed ?? ''].join(' ').trim(), changed > 0 ? undo : undefined);
}

/** The name of a single entry, or the number of several. */
export function describeEntries(paths: readonly string[]): string {
  return paths.length === 1 ? baseName(paths[0] as string) : formatCountWithNoun(paths.length, 'entry', 'entries');
}
