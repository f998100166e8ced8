import {
  type Config,
  ConfigError,
  KEY_PORT_PLACEHOLDER,
  type Option,
  namenodeOptions as options,
} from '@rfs/base/config';
import { rpcAddress } from '../../environment/index.js';
import type { CallQueueSettings } from '../../routing/index.js';

/** The capacity of Hadoop's call queue with its ten handlers. */
const BACKOFF_AT_CALLS = 1000;

/** The key of an option, with this namenode's RPC port filled in if the key has a port placeholder. */
export function configKeyWithRpcPort(config: Config, { key }: Option<unknown>): string {
  return key.replace(KEY_PORT_PLACEHOLDER, String(rpcAddress(config).port));
}

/** The settings of the call queue for this namenode's RPC port. Throws ConfigError. */
export function callQueueSettings(config: Config): CallQueueSettings {
  const keyOf = (option: Option<unknown>): string => configKeyWithRpcPort(config, option);
  const get = <T>(option: Option<T>): T => config.suffixed({ ...option, key: keyOf(option) }) ?? config.get(option);
  /** Hadoop also reads some keys without a port (CallQueueManager). */
  const getAnyPort = <T>(option: Option<T>): T =>
    config.suffixed({ ...option, key: keyOf(option) }) ??
    config.suffixed({ ...option, key: option.key.replace(`.${KEY_PORT_PLACEHOLDER}`, '') }) ??
    config.get(option);
  const levels = get(options.priorityLevels);
  const numbers = (option: Option<readonly number[] | undefined>, count: number): readonly number[] | undefined => {
    const given = get(option);
    if (given === undefined || given.length === count) return given;
    const key = keyOf(option);
    const expected = `expected ${count} numbers, because ${keyOf(options.priorityLevels)} is ${levels}`;
    throw new ConfigError([{ key, value: given.join(), source: config.sourceOf({ key }), expected }]);
  };
  const halving = Array.from({ length: levels }, (_, level) => 2 ** (levels - 1 - level));
  const isWeighted = getAnyPort(options.costProvider)?.endsWith('.WeightedTimeCostProvider') === true;
  return {
    weights: numbers(options.priorityWeights, levels) ?? halving,
    thresholds:
      numbers(options.priorityThresholds, levels - 1)?.map((percent) => percent / 100) ??
      halving.slice(0, -1).map((weight) => 1 / weight),
    decayPeriodMs: get(options.decayPeriodMs),
    decayFactor: get(options.decayFactor),
    serviceUsers: get(options.callQueueServiceUsers),
    changeCost: isWeighted ? get(options.changeCostWeight) / get(options.readCostWeight) : 1,
    backoffAtCalls: getAnyPort(options.backoff) ? BACKOFF_AT_CALLS : Number.POSITIVE_INFINITY,
    shownUsers: get(options.costliestUsersShown),
  };
}
