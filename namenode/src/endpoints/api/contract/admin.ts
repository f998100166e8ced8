import { Type } from '@sinclair/typebox';
import { flag, list, oneOf, orNull, requestBody, text } from './schema.js';

const warnings = Type.Optional(list(text));
const dryRun = Type.Optional(flag);

/**
 * The response to a change. With `dryRun` nothing was changed, and `warnings` describe the consequences that it would
 * have.
 */
export const done = Type.Object({ warnings });

export const safeModeRequest = requestBody({ on: flag, dryRun });

export const refreshRequest = requestBody({ what: oneOf(['hosts', 'groups', 'proxy-users']) });

/** The target of a leadership transfer. Null selects the namenode with the newest state. */
export const leaderRequest = requestBody({ to: Type.Optional(orNull(text)), dryRun });
export const leaderReply = Type.Object({ leader: Type.Optional(text), warnings });

export const memberRequest = requestBody({ remove: text, dryRun });
export const newMember = Type.Object({ steps: list(text), commands: list(text) });

/**
 * The daemons may stop if `reasons` is empty. `files` would become unreadable. The other fields list the requested
 * names that match a daemon.
 */
export const stopVerdict = Type.Object({
  reasons: list(text),
  files: list(text),
  knownDatanodes: list(text),
  knownNamenodes: list(text),
});
