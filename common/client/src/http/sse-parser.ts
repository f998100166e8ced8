/** All events of one change, as lines of JSON. */
export interface ChangeEventBatch {
  /** The log index of the change. In a federation, the indices of all nameservices, separated by dots. */
  readonly position: string;
  readonly lines: readonly string[];
}

/**
 * Parses server-sent events. The namenode gives an id only to the last event of a change, so a change is complete when
 * its id arrives. Events without an id before a broken connection are dropped, and will be sent again.
 */
export class ServerSentEventParser {
  private rest = '';
  private id: string | undefined;
  private kind = '';
  private data: string[] = [];
  private waiting: string[] = [];
  /** Set when the namenode has said that the next events are no longer kept. */
  gone: string | undefined;

  /** Returns the changes that are complete now. A change without events only advances the position. */
  take(piece: string): ChangeEventBatch[] {
    const lines = (this.rest + piece).split('\n');
    this.rest = lines.pop() ?? '';
    const changes: ChangeEventBatch[] = [];
    for (const line of lines) {
      if (line !== '') this.field(line);
      else {
        const change = this.dispatch();
        if (change !== undefined) changes.push(change);
      }
    }
    return changes;
  }

  private field(line: string): void {
    const [, name = '', value = ''] = /^([a-z]*): ?(.*)$/s.exec(line) ?? [];
    if (name === 'id') this.id = value;
    else if (name === 'event') this.kind = value;
    else if (name === 'data') this.data.push(value);
  }

  private dispatch(): ChangeEventBatch | undefined {
    const { id, kind, data } = this;
    this.id = undefined;
    this.kind = '';
    this.data = [];
    if (kind === 'gone') this.gone = data.join('\n');
    else if (data.length > 0) this.waiting.push(data.join('\n'));
    if (id === undefined) return undefined;
    const lines = this.waiting;
    this.waiting = [];
    return { position: id, lines };
  }
}
