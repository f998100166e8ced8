import type { ModelFileSystem } from '../model/model.js';
import type { ModelInode } from '../model/model-files.js';

/** Some fields of an object of the model, as they were at one time. */
export interface SavedModelFields {
  readonly of: object;
  readonly fields: object;
}

/** What the groups copy from a shared directory of the root group, as far as the model's answers depend on it. */
export function sharedDirectoryAttributes(node: ModelInode): SavedModelFields {
  const { owner, group, mode, list, defaults, policy } = node;
  return { of: node, fields: { owner, group, mode, list, defaults, policy } };
}

/** The groups also copy the erasure coding policies. */
export function sharedEcPolicies(model: ModelFileSystem): SavedModelFields {
  return { of: model, fields: { ecPolicy: model.ecPolicy } };
}

/** A change of shared attributes holds in one group after the other. These are the changes that some group still lacks. */
export class StaleSharedAttributes {
  /** The newest first. */
  private changes: (SavedModelFields & { readonly version: number })[] = [];

  get isEmpty(): boolean {
    return this.changes.length === 0;
  }

  /** The root group has changed something, and has raised the version of the shared attributes to `version`. */
  changed(version: number, before: SavedModelFields): void {
    this.changes.unshift({ version, ...before });
  }

  /** Every group has at least this version. */
  published(version: number): void {
    this.changes = this.changes.filter((change) => change.version > version);
  }

  /** Runs `work` while the model is as a group with this version has it. */
  at<T>(version: number, work: () => T): T {
    const undone = this.changes.filter((change) => change.version > version);
    const present = undone.map(({ of, fields }) => Object.keys(fields).map((name) => [name, Reflect.get(of, name)]));
    for (const { of, fields } of undone) Object.assign(of, fields);
    const result = work();
    for (const [i, { of }] of undone.entries()) Object.assign(of, Object.fromEntries(present[i]!));
    return result;
  }
}
