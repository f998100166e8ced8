import type { Failure } from '@rfs/base/failure';
import type { CallContext, ClientMethod, ReplySink, RequestOf, ResponseOf } from '@rfs/protocol/service';
import { type Caller, type StateMachine, type Tree, treeAt } from '../namespace/index.js';

/** The tree in which a path must be read: the live tree, or that of a snapshot. */
export function treeFor({ machine }: { readonly machine: StateMachine }, path: string): Tree {
  return treeAt(machine.tree, path);
}

/**
 * Answers the calls of one method. All arguments stay valid after the handler returns. The sink is answered exactly
 * once. A handler that misses a row is run again (`withRows`).
 */
export type Handler<M extends ClientMethod, Deps> = (
  deps: Deps,
  request: RequestOf<M>,
  context: CallContext,
  caller: Caller,
  sink: ReplySink<ResponseOf<M>>,
) => void;

/** The handlers of one subject. `Deps` names what they need; `unknown` if they need nothing. */
export type Handlers<Deps> = { readonly [M in ClientMethod]?: Handler<M, Deps> };

/** Refuses a change during startup safe mode. `what` describes the change in HDFS's own text. */
export type StartupCheck = (what: () => string) => Failure | undefined;
