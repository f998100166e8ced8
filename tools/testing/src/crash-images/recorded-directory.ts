import type { Random } from '@rfs/base/env';
import type { PowerLossModel } from './power-loss-model.js';
import type { RecordedFile } from './recorded-file.js';

export type RecordedFileOrDirectory = RecordedFile | RecordedDirectory;

interface Change {
  readonly name: string;
  /** null when the name is removed. */
  readonly node: RecordedFileOrDirectory | null;
  /** For a rename: the old name. */
  readonly before?: string;
}

/** The names in a directory, rebuilt from a record of its changes: what is durable, and the changes after that. */
export class RecordedDirectory {
  private readonly durable = new Map<string, RecordedFileOrDirectory>();
  private changes: Change[] = [];
  private durableChanges = 0;

  /** Number of changes so far. */
  get position(): number {
    return this.durableChanges + this.changes.length;
  }

  add(name: string, node: RecordedFileOrDirectory): void {
    this.changes.push({ name, node });
  }

  remove(name: string): void {
    this.changes.push({ name, node: null });
  }

  rename(before: string, name: string): void {
    this.changes.push({ name, node: this.current().get(before) ?? null, before });
  }

  /** A sync that began at `position` has finished. */
  synced(position: number): void {
    while (this.durableChanges < position) {
      apply(this.durable, this.changes.shift() as Change);
      this.durableChanges++;
    }
  }

  /** The names as processes see them. */
  current(): Map<string, RecordedFileOrDirectory> {
    const names = new Map(this.durable);
    for (const change of this.changes) apply(names, change);
    return names;
  }

  /** What power loss may leave: everything durable, and any of the later changes. */
  afterPowerLoss(random: Random, survival: PowerLossModel): Map<string, RecordedFileOrDirectory> {
    const names = new Map(this.durable);
    for (const change of this.changes) if (survival.lives(random)) apply(names, change);
    return names;
  }
}

function apply(names: Map<string, RecordedFileOrDirectory>, { name, node, before }: Change): void {
  if (before !== undefined && names.get(before) === node) names.delete(before);
  if (node === null) names.delete(name);
  else names.set(name, node);
}
