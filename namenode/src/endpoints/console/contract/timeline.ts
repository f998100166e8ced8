import { type Static, Type } from '@sinclair/typebox';
import { EVENT_KINDS } from '../../../admin/index.js';
import { level } from './overview.js';
import { flag, list, oneOf, orNull, text } from './schema.js';
import { history } from './updates.js';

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
