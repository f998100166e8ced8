import {
  booleanSchema,
  countSchema,
  nullableSchema,
  numberSchema,
  requestBodySchema,
  stringSchema,
} from '@rfs/namenode/endpoints';
import { Type } from '@sinclair/typebox';

/** In percent, with the same limits as in HDFS's balancer. */
const threshold = Type.Number({ minimum: 1, maximum: 100 });

export const balanceRequestSchema = requestBodySchema({ run: booleanSchema, threshold: Type.Optional(threshold) });

export const balancerStatusSchema = Type.Object({
  running: booleanSchema,
  startedMs: nullableSchema(countSchema),
  endedMs: nullableSchema(countSchema),
  /** Percent by which a datanode may differ from the average. */
  threshold: numberSchema,
  movedBytes: countSchema,
  leftBytes: nullableSchema(countSchema),
  result: nullableSchema(stringSchema),
  spreadPercent: nullableSchema(Type.Object({ min: numberSchema, median: numberSchema, max: numberSchema })),
});
