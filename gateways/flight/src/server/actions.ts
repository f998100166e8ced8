import { invalidRequestRefusal } from '../errors.js';
import type { Action, ActionType } from '../generated/flight.js';
import { parsePathBody } from '../requests/index.js';
import type { UserDfsClient } from '../tables/index.js';

/** The actions, with what `ListActions` says about them. The body of each is `{"path": ...}`. */
const ACTIONS: Readonly<
  Record<string, { readonly description: string; run(files: UserDfsClient, path: string): Promise<boolean> }>
> = {
  delete: {
    description: 'Deletes the table {"path": ...}: a file, or a directory with its contents. The trash is bypassed.',
    run: (files, path) => files.delete(path, true),
  },
  mkdirs: {
    description: 'Creates the directory {"path": ...} and its parents.',
    run: (files, path) => files.mkdirs(path),
  },
};

/** All actions with their descriptions. */
export function listActions(): readonly ActionType[] {
  return Object.entries(ACTIONS).map(([type, { description }]) => ({ type, description }));
}

/** Runs an action. The result is `{"done": true}`, or false if there was nothing to delete. */
export async function runAction(files: UserDfsClient, { type = '', body }: Action): Promise<Uint8Array> {
  const action = Object.hasOwn(ACTIONS, type) ? ACTIONS[type] : undefined;
  if (action === undefined) throw invalidRequestRefusal(`There is no action "${type}"`);
  return new TextEncoder().encode(JSON.stringify({ done: await action.run(files, parsePathBody(body)) }));
}
