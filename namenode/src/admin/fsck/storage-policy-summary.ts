import { storageTypeName } from '@rfs/protocol/messages';
import { type DatanodeStorageInfo, StorageType } from '../../blocks/index.js';
import { STORAGE_POLICIES, type StoragePolicy, storagePolicyById } from '../../namespace/index.js';

/** Blocks with the same storage types and the same policy. */
interface StorageTypeAllocation {
  readonly description: string;
  /** The name of the files' policy. */
  readonly specified: string;
  readonly matches: boolean;
  count: number;
}

/** Block counts, keyed by storage policy and storage types. */
export type StoragePolicyBlockCounts = Record<string, StorageTypeAllocation>;

/** The order in Java's enum StorageType, which differs from the numbers on the wire. */
const STORAGE_TYPE_ORDER: readonly number[] = [
  StorageType.RAM_DISK,
  StorageType.SSD,
  StorageType.DISK,
  StorageType.ARCHIVE,
  StorageType.PROVIDED,
  StorageType.NVDIMM,
];

/** Counts the storage types that blocks are on, compared with the policies of their files (StoragePolicySummary). */
export class StoragePolicySummary {
  readonly counts: StoragePolicyBlockCounts = {};

  /** The policy of files without a storage policy. */
  private readonly unset: StoragePolicy;

  constructor(unset: StoragePolicy) {
    this.unset = unset;
  }

  add(storages: readonly DatanodeStorageInfo[], policyId: number): void {
    const specified = storagePolicyById(policyId, this.unset);
    const types = sortStorageTypes(storages.map((storage) => storage.type));
    const key = `${specified.id}|${types.join()}`;
    const known = this.counts[key];
    if (known !== undefined) {
      known.count++;
      return;
    }
    const actual = STORAGE_POLICIES.find((policy) => matchesPolicy(policy, types));
    const description = formatStorageTypes(types) + (actual === undefined ? '' : `(${actual.name})`);
    this.counts[key] = { description, specified: specified.name, matches: actual?.id === specified.id, count: 1 };
  }
}

/** Both tables, in HDFS's format. */
export function formatStoragePolicySummary(counts: StoragePolicyBlockCounts): string {
  const sorted = Object.values(counts).sort((a, b) => b.count - a.count);
  const blocks = sorted.reduce((sum, { count }) => sum + count, 0);
  const tail = ({ count }: StorageTypeAllocation): string =>
    ` ${String(count).padStart(10)}  ${`${((count / blocks) * 100).toFixed(4)}%`.padStart(20)}`;
  const satisfied = sorted.filter(({ matches }) => matches).map((row) => row.description.padEnd(25) + tail(row));
  const others = sorted
    .filter(({ matches }) => !matches)
    .map((row) => `${row.description.padEnd(35)} ${row.specified.padEnd(20)}${tail(row)}`);
  const first = [
    '',
    'Blocks satisfying the specified storage policy:',
    'Storage Policy                  # of blocks       % of blocks',
    ...satisfied,
  ];
  const second =
    others.length === 0
      ? ['', 'All blocks satisfy specified storage policy.']
      : [
          '',
          'Blocks NOT satisfying the specified storage policy:',
          'Storage Policy                  Specified Storage Policy      # of blocks       % of blocks',
          ...others,
        ];
  return `${[...first, ...second].join('\n')}\n`;
}

function sortStorageTypes(types: readonly StorageType[]): StorageType[] {
  return [...types].sort((a, b) => STORAGE_TYPE_ORDER.indexOf(a) - STORAGE_TYPE_ORDER.indexOf(b));
}

/** Whether the types are those of the policy, in order, with the last one repeated. */
function matchesPolicy(policy: StoragePolicy, types: readonly StorageType[]): boolean {
  const wanted = sortStorageTypes(policy.types);
  return wanted.length <= types.length && types.every((type, i) => type === (wanted[i] ?? wanted.at(-1)));
}

function formatStorageTypes(types: readonly StorageType[]): string {
  const counts = new Map<StorageType, number>();
  for (const type of types) counts.set(type, (counts.get(type) ?? 0) + 1);
  return [...counts].map(([type, count]) => `${storageTypeName(type)}:${count}`).join();
}
