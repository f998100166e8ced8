import { EVENT_KINDS } from '@rfs/namenode/admin';
import { flag, history, level, list, oneOf, orNull, text } from '@rfs/namenode/endpoints';
import { type Static, Type } from '@sinclair/typebox';

const event = Type.Object({
  /** The page cannot show a date after the year 9999. */
  atMs: Type.Integer({ format: 'int64', minimum: 0, maximum: Date.UTC(10_000, 0) }),
  kind: oneOf(EVENT_KINDS),
  level,
  text,
  node: orNull(text),
  user: orNull(text),
  subject: orNull(text),
  state: orNull(text),
});

export const timeline = Type.Object({ events: list(event) });

/** The timeline and the charts, as namenodes exchange them and keep them on disk. */
export const monitoring = Type.Object({
  clusterId: text,
  leading: flag,
  events: list(event),
  history: Type.Object({ hour: history, day: history, month: history }),
});
export type Monitoring = Static<typeof monitoring>;
