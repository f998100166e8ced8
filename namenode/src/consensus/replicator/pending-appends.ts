import { RingBuffer } from '@rfs/base/collections';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { Journal } from '../journal/index.js';
import type { RaftCore, RaftMessage, RaftReady } from '../raft/index.js';

/** An in-flight journal append, and the position to report to the core once the append is durable. */
interface PendingAppend {
  readonly ticket: number;
  readonly index: LogIndex;
  readonly term: Term;
  /** The messages to send once the append is durable. */
  messages: readonly RaftMessage[];
}

const NOTHING: readonly RaftMessage[] = [];

/**
 * True when `next` makes `old` unnecessary: it goes to the same member and says the same or something newer. Dropping
 * `old` is safe, because any message may be lost.
 */
function replaces(next: RaftMessage, old: RaftMessage): boolean {
  if (next.to !== old.to || next.term < old.term) return false;
  if (next.type === 'recovery' || next.type === 'recoveryReply') return old.type === next.type;
  if (next.type === 'appendEntriesReply') return old.type === 'appendEntriesReply' && next.refused === old.refused;
  return (
    next.type === 'requestVoteReply' &&
    old.type === 'requestVoteReply' &&
    next.pre === old.pre &&
    next.granted === old.granted
  );
}

/** The running appends to the journal, in the order of the Readys, and the messages that wait for them. */
export class PendingAppends {
  private readonly journal: Journal;
  private readonly waiting = new RingBuffer<PendingAppend>();

  constructor(journal: Journal) {
    this.journal = journal;
  }

  /** Saves the data of the Ready. Returns those messages that do not have to wait. */
  begin(ready: RaftReady): readonly RaftMessage[] {
    const { entries, hardState, messagesAfterSave: messages } = ready;
    if (ready.mustSync) {
      const last = entries[entries.length - 1];
      const ticket = this.journal.append(entries, hardState);
      this.waiting.push({ ticket, index: last?.index ?? (0 as LogIndex), term: last?.term ?? (0 as Term), messages });
      return NOTHING;
    }
    if (hardState !== null) this.journal.setLazyHardState(hardState);
    if (messages.length === 0) return NOTHING;
    const newest = this.waiting.at(this.waiting.length - 1);
    if (newest === undefined) return messages;
    // While its disk is hung, a member receives the same request repeatedly. Only the last of equivalent responses is
    // kept.
    newest.messages = [...newest.messages.filter((old) => !messages.some((next) => replaces(next, old))), ...messages];
    return NOTHING;
  }

  /** True while an append is not durable yet. */
  get inFlight(): boolean {
    return this.waiting.length > 0;
  }

  /** Tells the core that everything up to `ticket` is durable. Returns the messages that waited for it. */
  durable(ticket: number, core: RaftCore): readonly RaftMessage[] {
    let messages = NOTHING;
    let save = this.waiting.peek();
    while (save !== undefined && save.ticket <= ticket) {
      this.waiting.shift();
      core.saved(save.index, save.term);
      if (save.messages.length > 0) messages = messages.length === 0 ? save.messages : [...messages, ...save.messages];
      save = this.waiting.peek();
    }
    return messages;
  }
}
