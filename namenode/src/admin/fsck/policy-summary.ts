import { storageTypeName } from '@rfs/protocol/messages';
import { type Storage, StorageType } from '../../blocks/index.js';
import { STORAGE_POLICIES, type StoragePolicy, storagePolicyById } from '../../namespace/index.js';

/** Blocks with the same storage types and the same policy. */
interface Combination {
  readonly description: string;
  /** The name of the files' policy. */
  readonly specified: string;
  readonly matches: boolean;
  count: number;
}

/** Block counts, keyed by storage policy and storage types. */
export type PolicyCounts = Record<string, Combination>;

/** The order in Java's enum StorageType, which differs from the numbers on the wire. */
const ENUM_ORDER: readonly number[] = [
  StorageType.RAM_DISK,
  StorageType.SSD,
  StorageType.DISK,
  StorageType.ARCHIVE,
  StorageType.PROVIDED,
  StorageType.NVDIMM,
];

/** Counts the storage types that blocks are on, compared with the policies of their files (StoragePolicySummary). */
export class PolicySummary {
  readonly counts: PolicyCounts = {};

  /** The policy of files without a storage policy. */
  private readonly unset: StoragePolicy;

  constructor(unset: StoragePolicy) {
    this.unset = unset;
  }

  add(storages: readonly Storage[], policyId: number): void {
    const specified = storagePolicyById(policyId, this.unset);
    const types = inOrder(storages.map((storage) => storage.type));
    const key = `${specified.id}|${types.join()}`;
    const known = this.counts[key];
    if (known !== undefined) {
      known.count++;
      return;
    }
    const actual = STORAGE_POLICIES.find((policy) => matchesPolicy(policy, types));
    const description = describe(types) + (actual === undefined ? '' : `(${actual.name})`);
    this.counts[key] = { description, specified: specified.name, matches: actual?.id === specified.id, count: 1 };
  }
}

/** Both tables, in HDFS's format. */
export function policyText(counts: PolicyCounts): string {
  const sorted = Object.values(counts).sort((a, b) => b.count - a.count);
  const blocks = sorted.reduce((sum, { count }) => sum + count, 0);
  const tail = ({ count }: Combination): string =>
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

function inOrder(types: readonly StorageType[]): StorageType[] {
  return [...types].sort((a, b) => ENUM_ORDER.indexOf(a) - ENUM_ORDER.indexOf(b));
}

/** Whether the types are those of the policy, in order, with the last one repeated. */
function matchesPolicy(policy: StoragePolicy, types: readonly StorageType[]): boolean {
  const wanted = inOrder(policy.types);
  return wanted.length <= types.length && types.every((type, i) => type === (wanted[i] ?? wanted.at(-1)));
}

function describe(types: readonly StorageType[]): string {
  const counts = new Map<StorageType, number>();
  for (const type of types) counts.set(type, (counts.get(type) ?? 0) + 1);
  return [...counts].map(([type, count]) => `${storageTypeName(type)}:${count}`).join();
}
