import type { Caller } from '../permissions/caller.js';
import type { Refusal } from '../refusal.js';
import { safeModeRefusal } from '../refusal.js';
import type { Release } from '../rows/versions.js';
import type { BatchView } from './batch-view.js';

/** What an operation needs to decide about a command and to carry it out. */
export interface OpContext {
  readonly view: BatchView;
  readonly release: Release;
  readonly caller: Caller;
  /** The time of the leader's clock when the command was made. */
  readonly timeMs: number;
  /** The machine that the call came from; empty for operations that the filesystem does by itself. */
  readonly clientMachine: string;
}

/** The end of HDFS's message about safe mode that was turned on by command (FSNamesystem.getTurnOffTip). */
const MANUAL_SAFE_MODE_TIP = 'It was turned on manually. Use "hdfs dfsadmin -safemode leave" to turn safe mode off.';

/** Refuses changes while safe mode is on by command. The message says that `what` cannot be done for `path`. */
export function checkSafeMode(context: OpContext, what: string, path = ''): Refusal | undefined {
  if (!context.view.state.safeMode) return undefined;
  return safeModeRefusal(what + path, MANUAL_SAFE_MODE_TIP);
}
