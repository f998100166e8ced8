/** What a check examines and prints: the parameters of `/fsck`, with the names that NamenodeFsck uses. */
export interface FsckOptions {
  readonly path: string;
  readonly move: boolean;
  readonly remove: boolean;
  /**
   * `move` and `remove` only report what they would do. A dry run is requested as `rfsdryrun=move,delete`
   * instead of HDFS's parameters, so that a namenode without dry runs changes nothing.
   */
  readonly dryRun: boolean;
  readonly replicate: boolean;
  readonly files: boolean;
  readonly blocks: boolean;
  readonly locations: boolean;
  readonly racks: boolean;
  readonly replicaDetails: boolean;
  readonly upgradeDomains: boolean;
  readonly maintenance: boolean;
  readonly storagePolicies: boolean;
  /** Prints what happened to each block with a problem, and what to do. HDFS does not have this option. */
  readonly explain: boolean;
  /** Lists what a restore has lost, as JSON, and changes nothing. HDFS does not have this option. */
  readonly losses: boolean;
  readonly showProgress: boolean;
  /** Also checks the files in snapshots below the path. */
  readonly includeSnapshots: boolean;
  readonly openFiles: boolean;
  readonly listCorrupt: boolean;
  /** The cookie of the previous page; undefined for the first page. */
  readonly startAfter: string | undefined;
  /** Names of blocks to check, instead of files. */
  readonly blockIds: readonly string[] | undefined;
}

/** Reads the parameters of a request. A switch is set if it is present, whatever its value is, as in NamenodeFsck. */
export function parseFsckOptions(parameters: URLSearchParams): FsckOptions {
  const has = (name: string): boolean => parameters.has(name);
  const dryRuns = parameters.get('rfsdryrun')?.split(',') ?? [];
  return {
    path: parameters.get('path') ?? '/',
    move: has('move') || dryRuns.includes('move'),
    remove: has('delete') || dryRuns.includes('delete'),
    dryRun: has('rfsdryrun'),
    replicate: has('replicate'),
    files: has('files'),
    blocks: has('blocks'),
    locations: has('locations'),
    racks: has('racks'),
    replicaDetails: has('replicadetails'),
    upgradeDomains: has('upgradedomains'),
    maintenance: has('maintenance'),
    storagePolicies: has('storagepolicies'),
    explain: has('explain'),
    losses: has('rfslosses'),
    showProgress: has('showprogress'),
    includeSnapshots: has('includeSnapshots'),
    openFiles: has('openforwrite'),
    listCorrupt: has('listcorruptfileblocks'),
    startAfter: parameters.get('startblockafter') ?? undefined,
    blockIds: parameters.get('blockId')?.trimEnd().split(' '),
  };
}
