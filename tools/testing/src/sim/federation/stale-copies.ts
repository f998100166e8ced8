import type { ModelNode } from '../model/model-files.js';

/** What the groups copy from the root group's shared directories, as far as the model's answers depend on it. */
export type Attributes = Pick<ModelNode, 'owner' | 'group' | 'mode' | 'list' | 'defaults' | 'policy'>;

export function attributesOf({ owner, group, mode, list, defaults, policy }: ModelNode): Attributes {
  return { owner, group, mode, list, defaults, policy };
}

/** A change of a shared directory holds in one group after the other. These are the changes that some group still lacks. */
export class StaleCopies {
  /** The newest first. */
  private changes: { readonly version: number; readonly node: ModelNode; readonly before: Attributes }[] = [];

  get isEmpty(): boolean {
    return this.changes.length === 0;
  }

  /** The root group has changed a directory, and has raised the version of the shared attributes to `version`. */
  changed(version: number, node: ModelNode, before: Attributes): void {
    this.changes.unshift({ version, node, before });
  }

  /** Every group has at least this version. */
  published(version: number): void {
    this.changes = this.changes.filter((change) => change.version > version);
  }

  /** Runs `work` while the model is as a group with this version has it. */
  at<T>(version: number, work: () => T): T {
    const undone = this.changes.filter((change) => change.version > version);
    const present = undone.map(({ node }) => attributesOf(node));
    for (const { node, before } of undone) Object.assign(node, before);
    const result = work();
    for (const [i, { node }] of undone.entries()) Object.assign(node, present[i]);
    return result;
  }
}
