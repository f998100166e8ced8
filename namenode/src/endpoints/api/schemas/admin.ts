import { Type } from '@sinclair/typebox';
import { arraySchema, booleanSchema, enumSchema, nullableSchema, requestBodySchema, stringSchema } from './schema.js';

const warnings = Type.Optional(arraySchema(stringSchema));
const dryRun = Type.Optional(booleanSchema);

/**
 * The response to a change. With `dryRun` nothing was changed, and `warnings` describe the consequences that it would
 * have.
 */
export const adminActionResponseSchema = Type.Object({ warnings });

export const safeModeRequestSchema = requestBodySchema({ on: booleanSchema, dryRun });

export const refreshRequestSchema = requestBodySchema({ what: enumSchema(['hosts', 'groups', 'proxy-users']) });

/** The target of a leadership transfer. Null selects the namenode with the newest state. */
export const leaderTransferRequestSchema = requestBodySchema({
  to: Type.Optional(nullableSchema(stringSchema)),
  dryRun,
});
export const leaderTransferResponseSchema = Type.Object({ leader: Type.Optional(stringSchema), warnings });

export const removeMemberRequestSchema = requestBodySchema({ remove: stringSchema, dryRun });
export const newMemberInstructionsSchema = Type.Object({
  steps: arraySchema(stringSchema),
  commands: arraySchema(stringSchema),
});

/**
 * The daemons may stop if `reasons` is empty. `files` would become unreadable. The other fields list the requested
 * names that match a daemon.
 */
export const okToStopVerdictSchema = Type.Object({
  reasons: arraySchema(stringSchema),
  files: arraySchema(stringSchema),
  knownDatanodes: arraySchema(stringSchema),
  knownNamenodes: arraySchema(stringSchema),
});
