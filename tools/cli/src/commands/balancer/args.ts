import { splitCommaList } from '@rfs/base/text';
import type { BalancingPolicy } from './planner/index.js';

/** The arguments of `rfs balancer`. */
export interface BalancerArgs {
  readonly policy: BalancingPolicy;
  /** In percent. */
  readonly threshold: number;
  readonly included: BalancerHostListArgs | undefined;
  readonly excluded: BalancerHostListArgs | undefined;
  readonly sources: BalancerHostListArgs | undefined;
  readonly blockPools: readonly string[];
  /** The balancer gives up after this many iterations in a row without any move; -1 for never. */
  readonly idleIterations: number;
  readonly runDuringUpgrade: boolean;
  readonly sortTopNodes: boolean;
  /** Replaces the configured value when it is not 0. */
  readonly hotBlockMs: number;
  readonly json: boolean;
}

/** Datanodes by `host` or `host:port`, given directly or in a file. */
export type BalancerHostListArgs = { readonly hosts: readonly string[] } | { readonly file: string };

/** The arguments are not valid for HDFS's balancer. */
export class BalancerArgumentError extends Error {
  override readonly name = 'BalancerArgumentError';
}

export const BALANCER_USAGE = `Usage: rfs balancer
\t[-policy <policy>]\tthe balancing policy: datanode or blockpool
\t[-threshold <threshold>]\tPercentage of disk capacity
\t[-exclude [-f <hosts-file> | <comma-separated list of hosts>]]\tExcludes the specified datanodes.
\t[-include [-f <hosts-file> | <comma-separated list of hosts>]]\tIncludes only the specified datanodes.
\t[-source [-f <hosts-file> | <comma-separated list of hosts>]]\tPick only the specified datanodes as source nodes.
\t[-blockpools <comma-separated list of blockpool ids>]\tThe balancer will only run on blockpools included in this list.
\t[-idleiterations <idleiterations>]\tNumber of consecutive idle iterations (-1 for Infinite) before exit.
\t[-runDuringUpgrade]\tWhether to run the balancer during an ongoing HDFS upgrade.
\t[-sortTopNodes]\tSort datanodes so that the fullest get scheduled first.
\t[-hotBlockTimeInterval <milliseconds>]\tprefer to move cold blocks.
\t[--json]\tOne line of JSON for each iteration instead of the table.
`;

const DEFAULT_THRESHOLD = 10;
/** NameNodeConnector.DEFAULT_MAX_IDLE_ITERATIONS */
const DEFAULT_IDLE_ITERATIONS = 5;

/**
 * Parses the arguments after `rfs balancer` (Balancer.Cli.parse). Upper and lower case in names do not matter. Throws
 * BalancerArgumentError.
 */
export function parseBalancerArgs(args: readonly string[]): BalancerArgs {
  let policy: BalancingPolicy = 'datanode';
  let threshold = DEFAULT_THRESHOLD;
  let included: BalancerHostListArgs | undefined;
  let excluded: BalancerHostListArgs | undefined;
  let sources: BalancerHostListArgs | undefined;
  let blockPools: readonly string[] = [];
  let idleIterations = DEFAULT_IDLE_ITERATIONS;
  let runDuringUpgrade = false;
  let sortTopNodes = false;
  let hotBlockMs = 0;
  let json = false;
  let at = 0;
  const value = (name: string): string => {
    const next = args[++at];
    if (next === undefined) throw new BalancerArgumentError(`${name} needs a value`);
    return next;
  };
  const nodes = (name: string): BalancerHostListArgs => {
    const word = value(name);
    return word.toLowerCase() === '-f' ? { file: value(`${name} -f`) } : { hosts: splitCommaList(word) };
  };
  const take: Readonly<Record<string, (name: string) => void>> = {
    '-threshold': (name) => {
      threshold = percentOf(value(name));
    },
    '-policy': (name) => {
      policy = policyOf(value(name));
    },
    '-exclude': (name) => {
      excluded = nodes(name);
    },
    '-include': (name) => {
      included = nodes(name);
    },
    '-source': (name) => {
      sources = nodes(name);
    },
    '-blockpools': (name) => {
      blockPools = splitCommaList(value(name));
    },
    '-idleiterations': (name) => {
      idleIterations = wholeOf(name, value(name));
    },
    '-hotblocktimeinterval': (name) => {
      hotBlockMs = wholeOf(name, value(name));
    },
    '-runduringupgrade': () => {
      runDuringUpgrade = true;
    },
    '-sorttopnodes': () => {
      sortTopNodes = true;
    },
    '--json': () => {
      json = true;
    },
  };
  for (; at < args.length; at++) {
    const word = args[at] as string;
    const option = take[word.toLowerCase()];
    if (option === undefined) throw new BalancerArgumentError(`${word} is not an option of the balancer`);
    option(word);
  }
  if (included !== undefined && excluded !== undefined) {
    throw new BalancerArgumentError('-exclude and -include options cannot be specified together.');
  }
  const chosen = { policy, threshold, included, excluded, sources, blockPools, idleIterations };
  return { ...chosen, runDuringUpgrade, sortTopNodes, hotBlockMs, json };
}

function percentOf(word: string): number {
  const percent = Number(word);
  if (word.trim() !== '' && percent >= 1 && percent <= 100) return percent;
  throw new BalancerArgumentError(`Expecting a number in the range of [1.0, 100.0]: ${word}`);
}

function policyOf(word: string): BalancingPolicy {
  const policy = word.toLowerCase();
  if (policy === 'datanode' || policy === 'blockpool') return policy;
  throw new BalancerArgumentError(`Illegal policy name: ${word}`);
}

function wholeOf(name: string, word: string): number {
  if (/^[+-]?[0-9]{1,15}$/.test(word)) return Number(word);
  throw new BalancerArgumentError(`${name} must be an integer, not ${word}`);
}
