import { type DirectoryLock, explainFileError } from '@rfs/base/disk';
import { type Random, randomUuid } from '@rfs/base/env';
import { NewerRelease, StartRefused } from '@rfs/base/failure';
import { formatProperties, parseProperties } from '@rfs/base/java-text';
import { DigestCatalog, type DigestCatalogRecord } from '../content/digest-catalog.js';
import type { FileSystem } from '../disk/file-system.js';
import { blockPoolDirectories, DATANODE_LAYOUT_VERSION, RFS_LAYOUT_VERSION } from '../disk/layout.js';
import { type NonDfsReservedSpace, Volume, type VolumeLocation } from './volume.js';

/** The replica map has one byte for the volume of a replica. */
const MAX_VOLUMES = 255;

/**
 * The namespace that a datanode serves. All its namenodes report the same identity, and it never changes
 * (NamespaceInfo).
 */
export interface NamespaceIdentity {
  readonly namespaceId: number;
  readonly clusterId: string;
  readonly cTime: number;
  readonly blockPoolId: string;
}

/** A configured directory that cannot be used. */
export interface FailedDirectory {
  readonly location: VolumeLocation;
  readonly error: Error;
}

/** A directory belongs to a different file system than the namenode. Either one may be misconfigured. */
class OtherNamespace extends Error {
  override readonly name = 'OtherNamespace';
}

interface OpenDirectory {
  readonly location: VolumeLocation;
  readonly lock: DirectoryLock;
  /** Empty when the directory is not formatted. */
  readonly version: ReadonlyMap<string, string>;
}

/** Returns whether the volume with that index has the finalized replica. */
type LivenessTest = (volume: number, record: DigestCatalogRecord) => boolean;

export interface StorageDirectoriesOptions {
  readonly files: FileSystem;
  readonly random: Random;
  readonly locations: readonly VolumeLocation[];
  readonly reservation: (location: VolumeLocation) => NonDfsReservedSpace;
  /** The permissions of the directories themselves (`dfs.datanode.data.dir.perm`). */
  readonly permissions: number;
  /** `dfs.datanode.failed.volumes.tolerated` */
  readonly toleratedFailures: number;
}

/**
 * The locked directories of `dfs.datanode.data.dir`. They are locked before the datanode knows its namespace
 * (DataStorage, BlockPoolSliceStorage).
 */
export class StorageDirectories {
  readonly datanodeUuid: string;
  /** The directories that could not be opened at the start, and have not been replaced or removed since. */
  failed: readonly FailedDirectory[];
  private readonly options: StorageDirectoriesOptions;
  private readonly directories: readonly OpenDirectory[];

  private constructor(
    options: StorageDirectoriesOptions,
    directories: readonly OpenDirectory[],
    failed: readonly FailedDirectory[],
    datanodeUuid: string,
  ) {
    this.options = options;
    this.directories = directories;
    this.failed = failed;
    this.datanodeUuid = datanodeUuid;
  }

  /** The cluster id stored in the directories at startup; undefined if none was formatted. */
  get clusterId(): string | undefined {
    return this.directories.find(({ version }) => version.size > 0)?.version.get('clusterID');
  }

  /**
   * Locks the directories and reads which datanode they belong to. Throws StartRefused when too many fail, and NewerRelease
   * when one has a newer layout.
   */
  static async open(options: StorageDirectoriesOptions): Promise<StorageDirectories> {
    if (options.locations.length > MAX_VOLUMES) {
      throw new StartRefused(`dfs.datanode.data.dir has more than ${MAX_VOLUMES} directories. Run several datanodes`);
    }
    const tried = await Promise.all(
      options.locations.map((location) =>
        openDirectory(options, location).catch((error: Error): FailedDirectory => ({ location, error })),
      ),
    );
    const locked = tried.filter((one): one is OpenDirectory => 'lock' in one);
    const failed = tried.filter((one): one is FailedDirectory => 'error' in one);
    try {
      // A volume with a newer layout must not be reported as failed, or an operator would replace its disk.
      const newer = failed.find(({ error }) => error instanceof NewerRelease);
      if (newer !== undefined) throw newer.error;
      const uuid = commonUuid(locked) ?? randomUuid(options.random);
      const directories: OpenDirectory[] = [];
      for (const directory of locked) {
        const error = identityError(directory, uuid, directories.map(storageOf));
        if (error === null) directories.push(directory);
        else {
          failed.push({ location: directory.location, error });
          await directory.lock.release();
        }
      }
      checkTolerated(options, failed);
      return new StorageDirectories(options, directories, failed, uuid);
    } catch (error) {
      for (const directory of locked) await directory.lock.release();
      throw error;
    }
  }

  /**
   * Opens the directories as volumes of a namespace, and formats the empty ones. All are checked before anything is written.
   * Throws StartRefused when the namenode seems to be the wrong one, or when more directories fail than are tolerated.
   * @returns a volume for each directory, and the errors of those that must not be used
   */
  async attach(
    namespace: NamespaceIdentity,
    isLive: LivenessTest,
  ): Promise<{ volumes: Volume[]; failures: ReadonlyMap<Volume, Error> }> {
    const volumes = this.directories.map((directory, index) => this.volumeOf(directory, index, namespace, isLive));
    const failures = new Map<Volume, Error>();
    const forEach = async (step: (volume: Volume, directory: OpenDirectory) => Promise<void>): Promise<void> => {
      for (const volume of volumes.filter((one) => !failures.has(one))) {
        await step(volume, this.directories[volume.index]!).catch((error: Error) => failures.set(volume, error));
      }
    };
    const failed = () => [
      ...this.failed,
      ...[...failures].map(([{ index }, error]) => ({ location: this.directories[index]!.location, error })),
    ];
    await forEach((volume, directory) => this.check(volume, directory, namespace));
    const foreign = [...failures.values()].find((error) => error instanceof OtherNamespace);
    const isConfirmed = volumes.some(
      (volume) => !failures.has(volume) && this.directories[volume.index]!.version.size > 0,
    );
    if (foreign !== undefined && !isConfirmed) {
      throw new StartRefused(
        `${foreign.message}. Nothing was changed. Check that this is the right namenode, and that it has started with ` +
          'its own directory: with an empty one, it creates a new file system',
      );
    }
    checkTolerated(this.options, failed());
    await forEach((volume, directory) => this.prepare(volume, directory, namespace));
    checkTolerated(this.options, failed());
    return { volumes, failures };
  }

  /**
   * Opens one more directory while the datanode runs, and formats it if it is empty. Throws when it cannot be used, is in
   * use already, or belongs to another datanode or file system.
   * @param volumes all volumes so far. The new one gets the next index
   */
  async add(
    location: VolumeLocation,
    namespace: NamespaceIdentity,
    volumes: readonly Volume[],
    isLive: LivenessTest,
  ): Promise<Volume> {
    if (volumes.length >= MAX_VOLUMES) {
      throw new Error(`this datanode has had ${MAX_VOLUMES} volumes since its start. Restart it`);
    }
    const directory = await openDirectory(this.options, location);
    try {
      const working = volumes.filter(({ failure }) => failure === null);
      const error = identityError(directory, this.datanodeUuid, working);
      const volume = this.volumeOf(directory, volumes.length, namespace, isLive);
      await this.check(volume, directory, namespace);
      if (error !== null) throw error;
      await this.prepare(volume, directory, namespace);
      return volume;
    } catch (error) {
      await directory.lock.release();
      throw error;
    }
  }

  /** Releases the locks of a datanode that stops before it has volumes. */
  async release(): Promise<void> {
    await Promise.all(this.directories.map(({ lock }) => lock.release()));
  }

  private volumeOf(
    directory: OpenDirectory,
    index: number,
    namespace: NamespaceIdentity,
    isLive: LivenessTest,
  ): Volume {
    const { files, random } = this.options;
    const { location, lock: directoryLock, version } = directory;
    const reservation = this.options.reservation(location);
    const storageId = version.get('storageID') ?? `DS-${randomUuid(random)}`;
    const directories = blockPoolDirectories(location.directory, namespace.blockPoolId);
    const catalog = new DigestCatalog(files, directories.finalized, (record) => isLive(index, record));
    return new Volume({ index, location, storageId, directories, catalog, files, directoryLock, reservation });
  }

  /** Throws when the directory cannot be a volume of the namespace. Writes nothing. */
  private async check(
    { directory, directories }: Volume,
    { version }: OpenDirectory,
    namespace: NamespaceIdentity,
  ): Promise<void> {
    const { files } = this.options;
    if (version.size === 0) {
      const pools = (await files.list(`${directory}/current`)).filter((name) => name.startsWith('BP-'));
      const other = pools.find((name) => name !== namespace.blockPoolId);
      if (other !== undefined)
        throw new OtherNamespace(`${directory} has no VERSION file, but the block pool ${other}`);
    } else if (version.get('clusterID') !== namespace.clusterId) {
      throw new OtherNamespace(
        `Incompatible clusterIDs in ${directory}: namenode clusterID = ${namespace.clusterId}; ` +
          `datanode clusterID = ${version.get('clusterID')}`,
      );
    }
    for (const parent of [directory, directories.pool]) await checkNoUpgrade(files, parent);
    const pool = await readVersion(files, directories.current, ['namespaceID', 'blockpoolID', 'cTime']);
    const known = `${pool.get('namespaceID')} ${pool.get('blockpoolID')} ${pool.get('cTime')}`;
    const wanted = `${namespace.namespaceId} ${namespace.blockPoolId} ${namespace.cTime}`;
    if (pool.size > 0 && known !== wanted) {
      const what = `namespaceID, blockpoolID and cTime are ${known}, the namenode's ${wanted}`;
      throw new OtherNamespace(`Incompatible namespaceIDs in ${directories.pool}: ${what}`);
    }
  }

  /** Creates what is missing in a directory that has passed the check. */
  private async prepare(volume: Volume, { version }: OpenDirectory, namespace: NamespaceIdentity): Promise<void> {
    const { files } = this.options;
    const { directory, directories } = volume;
    if (version.size === 0) {
      // Some network file systems have locks that do not exclude a second mount.
      if ((await files.sizeBytes(`${directory}/current/VERSION`)) !== null) {
        throw new Error(`${directory} was just formatted under another name. Is its disk mounted twice?`);
      }
      await this.writeVersion(`${directory}/current`, [
        ['storageID', volume.storageId],
        ['clusterID', namespace.clusterId],
        ['cTime', '0'],
        ['datanodeUuid', this.datanodeUuid],
        ['storageType', 'DATA_NODE'],
        ['layoutVersion', String(DATANODE_LAYOUT_VERSION)],
        ['rfsLayoutVersion', String(RFS_LAYOUT_VERSION)],
      ]);
    }
    if ((await files.sizeBytes(`${directories.current}/VERSION`)) === null) {
      await this.writeVersion(directories.current, [
        ['namespaceID', String(namespace.namespaceId)],
        ['cTime', String(namespace.cTime)],
        ['blockpoolID', namespace.blockPoolId],
        ['layoutVersion', String(DATANODE_LAYOUT_VERSION)],
      ]);
    }
    // Apache's datanode would trust these stale caches after a rollback to HDFS (BlockPoolSlice).
    for (const cache of ['dfsUsed', 'replicas']) await files.remove(`${directories.current}/${cache}`);
    await files.makeDirectory(directories.finalized);
    await files.makeDirectory(directories.rbw);
    await files.makeDirectory(directories.tmp);
    await volume.refreshSpace();
  }

  private async writeVersion(directory: string, entries: [string, string][]): Promise<void> {
    const { files } = this.options;
    await files.makeDirectory(directory);
    await files.replace(`${directory}/VERSION`, formatProperties(new Map(entries), 'rfs'));
    await files.syncDirectory(directory);
  }
}

async function openDirectory(
  { files, permissions }: StorageDirectoriesOptions,
  location: VolumeLocation,
): Promise<OpenDirectory> {
  await files.makeDirectory(location.directory, permissions);
  const lock = await files.lock(`${location.directory}/in_use.lock`);
  try {
    const version = await readVersion(files, `${location.directory}/current`, [
      'storageID',
      'clusterID',
      'layoutVersion',
    ]);
    checkRfsLayout(location.directory, version);
    const layout = Number(version.get('layoutVersion') ?? DATANODE_LAYOUT_VERSION);
    if (layout !== DATANODE_LAYOUT_VERSION) {
      throw new Error(
        `it has layout version ${layout}, but this datanode needs ${DATANODE_LAYOUT_VERSION}, that of Hadoop 2.8 to 3.5`,
      );
    }
    return { location, lock, version };
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** A volume that Apache has formatted does not have the property, and counts as version 1. */
function checkRfsLayout(directory: string, version: ReadonlyMap<string, string>): void {
  const found = version.get('rfsLayoutVersion') ?? '1';
  if (!/^[1-9]\d*$/.test(found))
    throw new Error(`${directory}/current/VERSION is damaged: its rfsLayoutVersion is ${found}`);
  if (Number(found) > RFS_LAYOUT_VERSION)
    throw new NewerRelease(`The volume ${directory} has version ${found}`, RFS_LAYOUT_VERSION);
}

/** Apache keeps the state before an upgrade beside `current`. Only its own datanode can finalize that or roll it back. */
async function checkNoUpgrade(files: FileSystem, parent: string): Promise<void> {
  const found = (await files.list(parent)).find((name) => /^(previous|(previous|removed)\.tmp)$/.test(name));
  if (found === undefined) return;
  throw new Error(
    `${parent}/${found} belongs to an upgrade that is not finalized. Run Apache's datanode on it until ` +
      '"hdfs dfsadmin -finalizeUpgrade" or "rfs adopt --finalize" has removed it',
  );
}

/** The properties in the VERSION file of a directory; none when there is no such file. Throws when one of `keys` is missing. */
async function readVersion(
  files: FileSystem,
  directory: string,
  keys: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const bytes = await files.readAll(`${directory}/VERSION`);
  if (bytes === null) return new Map();
  const version = parseProperties(bytes.toString('utf8'));
  const missing = keys.find((key) => !version.get(key));
  if (missing !== undefined) throw new Error(`${directory}/VERSION is damaged: it has no ${missing}`);
  return version;
}

function checkTolerated(
  { locations, toleratedFailures }: StorageDirectoriesOptions,
  failed: readonly FailedDirectory[],
): void {
  if (failed.length <= toleratedFailures && failed.length < locations.length) return;
  const reasons = failed.map(({ location, error }) => `${location.directory}: ${explainFileError(error)}`).join('; ');
  throw new StartRefused(
    `Too many failed volumes (dfs.datanode.failed.volumes.tolerated is ${toleratedFailures}): ${reasons}. Repair them, ` +
      'or remove them from dfs.datanode.data.dir',
  );
}

/** The datanode uuid that most directories have; undefined when none is formatted. Throws StartRefused at a tie. */
function commonUuid(directories: readonly OpenDirectory[]): string | undefined {
  // Count by storage id, so that a copied directory is counted only once.
  const storages = new Map(directories.map(({ version }) => [version.get('storageID'), version.get('datanodeUuid')]));
  const counts = new Map<string, number>();
  for (const uuid of storages.values()) if (uuid) counts.set(uuid, (counts.get(uuid) ?? 0) + 1);
  const [first, second] = [...counts].sort((a, b) => b[1] - a[1]);
  if (first === undefined || first[1] !== second?.[1]) return first?.[0];
  const owners = directories.map(
    ({ location, version }) => `${location.directory}: ${version.get('datanodeUuid') ?? 'empty'}`,
  );
  throw new StartRefused(
    `The directories belong to different datanodes (${owners.join('; ')}). Remove those of the other datanode from ` +
      'dfs.datanode.data.dir',
  );
}

interface Storage {
  readonly directory: string;
  readonly storageId: string | undefined;
}

function storageOf({ location, version }: OpenDirectory): Storage {
  return { directory: location.directory, storageId: version.get('storageID') };
}

/** Why a directory cannot be used beside the `accepted` ones; null when it can (FsDatasetImpl.activateVolume). */
function identityError({ version }: OpenDirectory, uuid: string, accepted: readonly Storage[]): Error | null {
  if (version.size === 0) return null;
  const own = version.get('datanodeUuid') || uuid;
  if (own !== uuid) return new Error(`DatanodeUuid=${own}, does not match ${uuid} of the other volumes`);
  const storageId = version.get('storageID');
  const duplicate = accepted.find((other) => other.storageId === storageId);
  if (duplicate === undefined) return null;
  return new Error(
    `Found duplicated storage UUID ${storageId}, which ${duplicate.directory} has too: one is a copy of the other, or ` +
      'one disk is mounted twice',
  );
}
