import { TIMELINE_EVENT_KINDS } from '@rfs/namenode/admin';
import {
  arraySchema,
  booleanSchema,
  enumSchema,
  metricsHistorySchema,
  nullableSchema,
  severitySchema,
  stringSchema,
} from '@rfs/namenode/endpoints';
import { type Static, Type } from '@sinclair/typebox';

const event = Type.Object({
  /** The page cannot show a date after the year 9999. */
  atMs: Type.Integer({ format: 'int64', minimum: 0, maximum: Date.UTC(10_000, 0) }),
  kind: enumSchema(TIMELINE_EVENT_KINDS),
  level: severitySchema,
  text: stringSchema,
  node: nullableSchema(stringSchema),
  /** The operator who did it. */
  user: nullableSchema(stringSchema),
  subject: nullableSchema(stringSchema),
  state: nullableSchema(stringSchema),
});

export const timelineSchema = Type.Object({ events: arraySchema(event) });

/** The timeline and the charts, as namenodes exchange them and keep them on disk. */
export const monitoringHistorySchema = Type.Object({
  clusterId: stringSchema,
  leading: booleanSchema,
  events: arraySchema(event),
  history: Type.Object({ hour: metricsHistorySchema, day: metricsHistorySchema, month: metricsHistorySchema }),
});
export type MonitoringHistory = Static<typeof monitoringHistorySchema>;
