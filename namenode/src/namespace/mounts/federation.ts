import { ByteReader, ByteWriter, type Codec, encodeToBytes } from '@rfs/base/bytes';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { StoreReader, StoreWriter } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import {
  type Decision,
  type MountedDirectory,
  MountTable,
  type OwnedRange,
  Participation,
} from '../../generated/mounts.js';
import type { Refusal } from '../refusal.js';
import { MetaRowId, RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { findOwningNameservice } from './hash-ranges.js';

/** The maximum number of shared directories. Every decision sends their list to every nameservice. */
export const MAX_SHARED_DIRECTORIES = 1024;

/** The refusal of a call that another nameservice must serve, or that this one can serve only a moment later. */
export const WRONG_NAMESERVICE_REFUSAL = failure(
  'RetriableException',
  'This nameservice does not serve the path at the moment: it is being moved or renamed, or belongs to another one',
  'NOT_HERE',
);
/** The refusal of a step of a procedure that has to wait for another procedure. */
export const PROCEDURE_BUSY_REFUSAL = failure(
  'RetriableException',
  'Entries are being moved between nameservices here. Try again when "rfs federation status" shows no move',
);

const OUTDATED =
  'It was started from an old directory or a backup. Start it from its newest directory. If there is none, run "rfs federation recover"';

/** The error for a nameservice that was removed from the federation. */
export function removedNameserviceRefusal(name: string): Refusal {
  return failure(
    'IOException',
    `The nameservice ${name} was removed from the federation. Stop its namenodes. A new one needs another name and empty directories`,
    'OUTDATED_NAMESERVICE',
  );
}

/** The error for a nameservice whose state lacks the decision of `missedEpoch`. */
export function outdatedNameserviceRefusal({ participation, epoch }: FederationState, missedEpoch: number): Refusal {
  return failure(
    'IOException',
    `The namespace of ${participation.name} has epoch ${epoch}, but it has taken part in epoch ${missedEpoch}. ${OUTDATED}`,
    'OUTDATED_NAMESERVICE',
  );
}

/**
 * Fails if another nameservice has a newer mount table or newer shared attributes. For the root group, that proves a
 * restore.
 */
export function checkMountTableCurrent(
  federation: FederationState,
  other: { readonly epoch: number; readonly attributesVersion: number },
): Refusal | undefined {
  const { epoch, participation } = federation;
  if (other.epoch > epoch) return outdatedNameserviceRefusal(federation, other.epoch);
  if (other.attributesVersion <= participation.attributesVersion) return undefined;
  return failure(
    'IOException',
    `The namespace of ${participation.name} lacks changes of the attributes of mount points. ${OUTDATED}`,
    'OUTDATED_NAMESERVICE',
  );
}

/**
 * What a call depends on besides the path.
 * - `ENTRY`: the inode and its entries.
 * - `SUBTREE`: the inode's whole subtree.
 * - `ATTRIBUTES`: the call changes attributes that the descendants inherit or are checked against. For a shared
 *   directory, the root group executes such a call.
 */
export type PathDependencyScope = 'ENTRY' | 'SUBTREE' | 'ATTRIBUTES';

/** A directory of which every nameservice has a copy. */
export class FederationSharedDirectory {
  readonly id: number;
  readonly name: string;
  readonly parent: FederationSharedDirectory | undefined;
  readonly components: readonly string[];
  readonly ranges: readonly OwnedRange[];
  /** True if the controller requested the directory's last move. */
  readonly isAutomatic: boolean;
  /**
   * The epoch of the last rename between nameservices of a descendant that is not below a shared child; 0 if there was
   * none.
   */
  readonly renamedEpoch: number;
  /** The shared child directories. All other entries belong to the owners of `ranges`. */
  readonly children = new Map<string, FederationSharedDirectory>();

  constructor(
    { id, name, ranges, isAutomatic = false, renamedEpoch = 0 }: MountedDirectory,
    parent: FederationSharedDirectory | undefined,
  ) {
    this.id = id;
    this.name = name;
    this.parent = parent;
    this.components = parent === undefined ? [] : [...parent.components, name];
    this.ranges = ranges;
    this.isAutomatic = isAutomatic;
    this.renamedEpoch = renamedEpoch;
    parent?.children.set(name, this);
  }

  get path(): string {
    return `/${this.components.join('/')}`;
  }

  /** The nameservices with entries in this directory. The first one serves calls on the directory itself. */
  get owners(): number[] {
    return [...new Set(this.ranges.map(({ owner }) => owner))];
  }

  /** The nameservices with entries anywhere in this directory's subtree. */
  get ownersBelow(): number[] {
    return [...new Set(this.subtree().flatMap(({ owners }) => owners))];
  }

  /**
   * True if one nameservice owns the whole subtree. Only then can the directory have quotas, snapshots or an encryption
   * key.
   */
  get isUndivided(): boolean {
    return this.ranges.length === 1 && this.children.size === 0;
  }

  /** False if the directory is shared only because of a descendant, or no longer needs to be shared. */
  get isMountPoint(): boolean {
    const above = this.parent === undefined ? ROOT_GROUP : findOwningNameservice(this.parent.ranges, this.name);
    return this.ranges.some(({ owner }) => owner !== above);
  }

  /** This directory and all shared directories below it, parents first. */
  subtree(): FederationSharedDirectory[] {
    const found: FederationSharedDirectory[] = [this];
    for (const directory of found) for (const child of directory.children.values()) found.push(child);
    return found;
  }
}

const NO_TABLE: MountTable = { epoch: 0, nameservices: [], directories: [], moves: [] };

/**
 * A nameservice's copy of the mount table, and its state in running procedures. Immutable: a change creates a new
 * object.
 */
export class FederationState {
  readonly table: MountTable;
  readonly participation: Participation;
  /** The number of this nameservice; -1 until it is added. */
  readonly self: number;
  /** The shared directories by inode id. */
  readonly shared: ReadonlyMap<number, FederationSharedDirectory>;
  private readonly root: FederationSharedDirectory | undefined;
  private readonly frozen: readonly (readonly string[])[];

  constructor(table: MountTable, participation: Participation, shared = indexOf(table)) {
    this.table = table;
    this.participation = participation;
    this.self = table.nameservices.findIndex(({ name }) => name === participation.name);
    this.shared = shared;
    [this.root] = shared.values();
    this.frozen = (participation.prepared?.frozen ?? []).map((path) => path.split('/').filter((name) => name !== ''));
  }

  /** The state of a nameservice before its first table. */
  static empty(name: string): FederationState {
    return new FederationState(NO_TABLE, { name, attributesVersion: 0, imports: [], evictions: [] });
  }

  /** Loads the state from the store; undefined for a nameservice that belongs to no federation. */
  static load(store: StoreReader): FederationState | undefined {
    const participation = readRow(store, MetaRowId.PARTICIPATION, Participation);
    return (
      participation && new FederationState(readRow(store, MetaRowId.MOUNT_TABLE, MountTable) ?? NO_TABLE, participation)
    );
  }

  /** Writes the rows that differ from `before`. */
  save(writer: StoreWriter, before: FederationState | undefined): void {
    if (this.table !== before?.table) writeRow(writer, MetaRowId.MOUNT_TABLE, MountTable, this.table);
    writeRow(writer, MetaRowId.PARTICIPATION, Participation, this.participation);
  }

  withParticipation(changes: Partial<Participation>): FederationState {
    return new FederationState(this.table, { ...this.participation, ...changes }, this.shared);
  }

  get epoch(): number {
    return this.table.epoch;
  }

  /** The numbers of the nameservices, excluding removed ones. */
  get numbers(): number[] {
    return this.table.nameservices.flatMap(({ isRemoved }, number) => (isRemoved ? [] : [number]));
  }

  /** The names of the nameservices that were declared lost, and whose blocks are kept. */
  get abandoned(): string[] {
    return this.table.nameservices.flatMap(({ name, keepsBlocks }) => (keepsBlocks ? [name] : []));
  }

  /**
   * The decision in a newer mount table in which this nameservice took part; undefined if there is none since its own
   * epoch.
   */
  decisionIn({ nameservices }: MountTable): Decision | undefined {
    const decision = nameservices.find(({ name }) => name === this.participation.name)?.decision;
    return decision !== undefined && decision.epoch > this.epoch ? decision : undefined;
  }

  /** True if a newer mount table has a decision that this nameservice prepared but no longer has a record of. */
  hasMissed(table: MountTable): boolean {
    const decision = this.decisionIn(table);
    const prepared = this.participation.prepared?.command;
    // A move keeps its id when it is prepared again in a later epoch, with more rows.
    const isPrepared =
      decision?.procedureId === prepared?.procedureId && decision?.epoch === (prepared?.epoch ?? 0) + 1;
    return decision !== undefined && !isPrepared;
  }

  /** True after a restore, until the table has the new addresses of all nameservices. */
  get lacksAddresses(): boolean {
    return this.table.nameservices.some(({ members, isRemoved }) => members.length === 0 && !isRemoved);
  }

  /** The name of this nameservice; undefined for the root group. */
  get nonRootName(): string | undefined {
    return this.self === ROOT_GROUP ? undefined : this.participation.name;
  }

  nameOf(nameservice: number): string {
    return this.table.nameservices[nameservice]?.name ?? `number ${nameservice}`;
  }

  /** The shared directory at exactly this path. */
  sharedAt(components: readonly string[]): FederationSharedDirectory | undefined {
    const directory = this.deepest(components);
    return directory?.components.length === components.length ? directory : undefined;
  }

  /** The nameservice that serves a path, which need not exist. */
  ownerOf(components: readonly string[], reach: PathDependencyScope = 'ENTRY'): number {
    const directory = this.deepest(components);
    if (directory === undefined) return ROOT_GROUP;
    const name = components[directory.components.length];
    if (name !== undefined) return findOwningNameservice(directory.ranges, name);
    return reach === 'ATTRIBUTES' ? ROOT_GROUP : (directory.ranges[0] as OwnedRange).owner;
  }

  /** An epoch since which no entry at or below a path has changed its owner. Renames elsewhere do not raise it. */
  changedEpochOf(components: readonly string[]): number {
    const below = this.sharedAt(components)?.subtree();
    if (below === undefined) return this.epoch;
    return below.reduce(
      (epoch, { renamedEpoch }) => Math.max(epoch, renamedEpoch),
      this.table.layoutEpoch ?? this.epoch,
    );
  }

  /** True when this nameservice owns the path, and no procedure has frozen it. */
  serves(components: readonly string[], reach: PathDependencyScope): boolean {
    return this.ownerOf(components, reach) === this.self && !this.isFrozen(components, reach);
  }

  /** True when a prepared procedure may change what a call about the path sees or relies on. */
  isFrozen(components: readonly string[], reach: PathDependencyScope): boolean {
    return this.frozen.some(
      (frozen) =>
        (reach !== 'ENTRY' || components.length >= frozen.length - 1) &&
        frozen.every((name, depth) => depth >= components.length || components[depth] === name),
    );
  }

  /**
   * True for an entry that another nameservice owns. Its rows are stored here only while they are imported or evicted.
   */
  isForeign(directory: FederationSharedDirectory, name: string): boolean {
    return findOwningNameservice(directory.ranges, name) !== this.self && !directory.children.has(name);
  }

  /** True for a shared directory that another nameservice serves. Only that nameservice counts the directory. */
  isCopy(id: number): boolean {
    const directory = this.shared.get(id);
    return directory !== undefined && directory.owners[0] !== this.self;
  }

  /**
   * The modification time of an inode; 0 for a shared directory in which this nameservice has no entries, and so sees
   * no changes.
   */
  timeOf({ id, mtimeMs }: { readonly id: number; readonly mtimeMs: number }): number {
    return this.shared.get(id)?.owners.includes(this.self) === false ? 0 : mtimeMs;
  }

  /** True when a shared directory may have rows of foreign entries. */
  hasForeignRows(directoryId: number): boolean {
    const { imports, evictions } = this.participation;
    return (
      imports.some(({ top }) => top.directory === directoryId) ||
      evictions.some(({ top }) => top.directory === directoryId)
    );
  }

  /** The deepest shared directory on a path. */
  deepest(components: readonly string[]): FederationSharedDirectory | undefined {
    let directory = this.root;
    for (const name of components) {
      const child = directory?.children.get(name);
      if (child === undefined) break;
      directory = child;
    }
    return directory;
  }
}

/**
 * The id that identifies a Raft group to its members and its remote store. The cluster id is not sufficient, because
 * all groups of a federation share it.
 * @param nameservice undefined for the root group
 */
export function raftGroupIdOf(clusterId: string, nameservice: string | undefined): string {
  return nameservice === undefined ? clusterId : `${clusterId}/${nameservice}`;
}

/**
 * The value of a row in a restored store. The mount table loses its addresses, so that the nameservices find each other
 * through their configuration, and a test restore never contacts the cluster that the backup is from.
 */
export function rowValueAfterRestore(key: Uint8Array, value: Uint8Array): Uint8Array {
  if (key[0] !== TablePrefix.META || key[1] !== MetaRowId.MOUNT_TABLE) return value;
  const table = MountTable.decode(new ByteReader(value), value.length);
  return encodeToBytes(MountTable, {
    ...table,
    nameservices: table.nameservices.map((each) => ({ ...each, members: [] })),
  });
}

function indexOf({ directories }: MountTable): ReadonlyMap<number, FederationSharedDirectory> {
  const shared = new Map<number, FederationSharedDirectory>();
  for (const directory of directories)
    shared.set(directory.id, new FederationSharedDirectory(directory, shared.get(directory.parent)));
  return shared;
}

function readRow<Row>(store: StoreReader, row: number, codec: Codec<Row>): Row | undefined {
  const value = store.get(new RowKeyBuilder().meta(row));
  return value && codec.decode(new ByteReader(Uint8Array.from(value)), value.length);
}

function writeRow<Row>(writer: StoreWriter, row: number, codec: Codec<Row>, value: Row): void {
  const bytes = new ByteWriter(1024);
  codec.encode(bytes, value);
  writer.put(new RowKeyBuilder().meta(row), bytes.written());
}
