import { type Static, type TSchema, Type } from '@sinclair/typebox';

/** A property that may also be undefined before it is serialized. */
const optional = <T extends TSchema>(schema: T) => Type.Optional(Type.Unsafe<Static<T> | undefined>(schema));
const optionalText = (description: string) => optional(Type.String({ description }));
const daemon = Type.String({ description: 'The name of a namenode, or ip:port of a datanode.' });

/** A `SlowOperation` as a daemon sends it. */
export const slowOperationSchema = Type.Object({
  operation: Type.String({ description: 'readBlock, writeBlock, journalWrite, or the method of a call.' }),
  startMs: Type.Number(),
  tookMs: Type.Number(),
  timesMs: Type.Object({}, { additionalProperties: Type.Number(), description: 'The time of each step.' }),
  step: Type.String({ description: 'The step that made the operation slow.' }),
  slowMs: Type.Number({ description: 'The delay in that step.' }),
  isBelowThreshold: optional(Type.Boolean({ description: 'Only in responses to other namenodes.' })),
  user: optionalText('For a transfer, the user of its block token, or else the owner of a written file.'),
  client: optionalText('The address that the request came from.'),
  clientName: optionalText('The client name of a transfer, or the caller context of a call.'),
  path: optionalText('For a transfer, the present path of its file.'),
  block: optionalText('The block of a transfer.'),
  volume: optionalText('The data directory, or the directory of a journal.'),
  peer: optionalText('The next datanode of a pipeline.'),
});

export const slowOperationsSchema = Type.Object({
  causes: Type.Array(
    Type.Object({
      daemon,
      step: Type.String(),
      text: Type.String({ description: 'Describes the longest delay.' }),
      operations: Type.Integer(),
      slowMs: Type.Number({ description: 'The sum of the delays.' }),
    }),
  ),
  operations: Type.Array(
    Type.Object({ ...slowOperationSchema.properties, daemon, cause: optionalText('Where the delay came from.') }),
  ),
  droppedCount: Type.Integer({
    description: 'The records of the time range that limits have dropped, for all paths and users.',
  }),
  unreachable: Type.Array(Type.String(), { description: 'The daemons whose records are missing.' }),
  otherNameservices: Type.Array(Type.String(), {
    description: 'The HTTP addresses of the namenodes in other nameservices, whose calls and paths are not included.',
  }),
});

export type SlowOperationsReport = Static<typeof slowOperationsSchema>;
