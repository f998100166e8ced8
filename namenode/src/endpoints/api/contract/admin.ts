import { Type } from '@sinclair/typebox';
import { flag, list, oneOf, orNull, requestBody, text } from './schema.js';

const warnings = Type.Optional(list(text));
const ask = Type.Optional(flag);

/**
 * The answer to a change. With `ask` nothing was changed, and `warnings` describe the consequences that it would have.
 */
export const done = Type.Object({ warnings });

export const safeModeRequest = requestBody({ on: flag, ask });

export const refreshRequest = requestBody({ what: oneOf(['hosts', 'groups', 'proxy-users']) });

/** Null: the namenode with the newest state. */
export const leaderRequest = requestBody({ to: Type.Optional(orNull(text)), ask });
export const leaderReply = Type.Object({ leader: Type.Optional(text), warnings });

export const memberRequest = requestBody({ remove: text, ask });
export const newMember = Type.Object({ steps: list(text), commands: list(text) });

/** Without reasons, the daemons may stop. `files` would become unreadable. The others are the given names that belong to a daemon. */
export const stopVerdict = Type.Object({
  reasons: list(text),
  files: list(text),
  knownDatanodes: list(text),
  knownNamenodes: list(text),
});
