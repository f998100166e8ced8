import { count, flag, number, orNull, requestBody, text } from '@rfs/namenode/endpoints';
import { Type } from '@sinclair/typebox';

/** In percent, with the same limits as in HDFS's balancer. */
const threshold = Type.Number({ minimum: 1, maximum: 100 });

export const balanceRequest = requestBody({ run: flag, threshold: Type.Optional(threshold) });

export const balance = Type.Object({
  running: flag,
  startedMs: orNull(count),
  endedMs: orNull(count),
  threshold: number,
  movedBytes: count,
  leftBytes: orNull(count),
  result: orNull(text),
  spreadPercent: orNull(Type.Object({ min: number, median: number, max: number })),
});
