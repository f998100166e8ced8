import { checkSuperuser, type FeedEvent, oldestEvent, type StateMachine } from '../../namespace/index.js';
import type { Calls } from '../call.js';
import type { ClientsConfig } from '../config.js';
import { inotifyBatches } from './inotify.js';
import type { EventPages } from './pages.js';

export interface InotifyDeps {
  readonly machine: StateMachine;
  readonly events: EventPages;
  readonly config: ClientsConfig;
}

/**
 * The calls of Hadoop's inotify client (DFSInotifyEventInputStream). Transaction ids are indexes of the log. A response
 * without events has -1 as its first and last id, and then the client polls again later.
 */
export const inotifyCalls = {
  getCurrentEditLogTxid: {
    route: 'COORDINATED',
    target: 'ALL',
    audit: 'NONE',
    handler: ({ machine }, _request, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'getCurrentEditLogTxid');
      if (denied !== undefined) sink.fail(denied);
      else sink.reply({ txid: machine.appliedIndex });
    },
  },
  getEditsFromTxid: {
    route: 'COORDINATED',
    target: 'ALL',
    audit: 'NONE',
    handler: (deps, { txid }, _context, caller, sink) => {
      const denied = checkSuperuser(caller, 'getEditsFromTxid');
      if (denied !== undefined) {
        sink.fail(denied);
        return;
      }
      const newest = deps.machine.appliedIndex;
      const oldest = oldestEvent(deps.machine.tree);
      if (oldest === undefined || txid > newest) {
        sink.reply({ eventsList: { events: [], firstTxid: -1, lastTxid: -1, syncTxid: newest, batch: [] } });
        return;
      }
      // If the response starts later than requested, the client reports missing events to its user.
      const firstTxid = Math.max(txid, oldest);
      const { events, last } = collect(deps, firstTxid);
      const batch = inotifyBatches(events);
      sink.reply({ eventsList: { events: [], firstTxid, lastTxid: last, syncTxid: newest, batch } });
    },
  },
} satisfies Calls<InotifyDeps>;

/** A response ends after the log entry with which its events have reached this size, in characters of JSON. */
const MAX_RESPONSE_CHARS = 4_000_000;

/** The events from `first` on, up to the limit of one response, and the last index up to which they are complete. */
function collect(
  { events: pages, machine, config }: InotifyDeps,
  first: number,
): { events: FeedEvent[]; last: number } {
  const events: FeedEvent[] = [];
  let chars = 0;
  const endOfPages = machine.appliedIndex + 1;
  for (let next = first; next < endOfPages; ) {
    const page = pages.read(next);
    if (page === undefined) break;
    for (const { event, json } of page.events) {
      if (event.index < next) continue;
      const isFull = events.length >= config.eventsPerCall || chars >= MAX_RESPONSE_CHARS;
      if (isFull && event.index !== events.at(-1)?.index) {
        return { events, last: event.index - 1 };
      }
      events.push(event);
      chars += json.length;
    }
    next = page.next;
  }
  return { events, last: machine.appliedIndex };
}
