import { nativePackageRequire } from '@rfs/base/system';
import { refusalError } from '@rfs/protocol/exceptions';
import type { EventSourceMessage, EventSourceParser } from 'eventsource-parser';

/** All events of one change, as lines of JSON. */
export interface ChangeEventBatch {
  /** The log index of the change. In a federation, the indices of all nameservices, separated by dots. */
  readonly position: string;
  readonly lines: readonly string[];
}

const MAX_EVENT_CHARACTERS = 64 << 20;
const MAX_CHANGE_CHARACTERS = 4 * MAX_EVENT_CHARACTERS;
/** An event counts as at least this long, because it needs memory besides its text. */
const MIN_EVENT_CHARACTERS = 64;

/**
 * Groups server-sent events into changes. The namenode gives an id only to the last event of a change, so a change is
 * complete when its id arrives. Events without an id before a broken connection are dropped, and will be sent again.
 */
export class ServerSentEventParser {
  private readonly parser: EventSourceParser;
  private readonly lines: string[] = [];
  private readonly changes: ChangeEventBatch[] = [];
  private changeCharacters = 0;
  private lastCharacter = '';
  /** Set when the namenode has said that the next events are no longer kept. */
  gone: string | undefined;

  constructor() {
    const { createParser }: typeof import('eventsource-parser') = nativePackageRequire()('eventsource-parser');
    this.parser = createParser({
      maxBufferSize: MAX_EVENT_CHARACTERS,
      onEvent: (message) => this.add(message),
      onError: ({ type, message }) => {
        // The other errors are about fields that the standard requires a reader to ignore.
        if (type === 'max-buffer-size-exceeded') throw refusalError('IOException', message);
      },
    });
  }

  /**
   * Returns the changes that are complete now. A change without events only advances the position. Throws FailureError
   * for an event or a change that is too long.
   */
  take(chunk: string): ChangeEventBatch[] {
    // The library discards the id of a message without data, so each message gets an empty line of data.
    const text = this.lastCharacter + chunk;
    this.parser.feed(text.replaceAll('\n\n', '\ndata:\n\n').slice(this.lastCharacter.length));
    this.lastCharacter = text.slice(-1);
    return this.changes.splice(0);
  }

  private add({ id, event, data }: EventSourceMessage): void {
    if (event === 'gone') this.gone = data.trimEnd();
    else if (data !== '') this.lines.push(data.trimEnd());
    if (data !== '') this.changeCharacters += Math.max(data.length, MIN_EVENT_CHARACTERS);
    if (this.changeCharacters > MAX_CHANGE_CHARACTERS)
      throw refusalError('IOException', `The events of one change exceed ${MAX_CHANGE_CHARACTERS} characters`);
    if (id === undefined) return;
    this.changes.push({ position: id, lines: this.lines.splice(0) });
    this.changeCharacters = 0;
  }
}
