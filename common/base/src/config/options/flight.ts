import { defineOption, defineOptionalOption } from '../option.js';
import { addressSetting, byteSizeSetting, durationSetting, integerSetting } from '../option-types.js';

/** Settings of Arrow Flight, on namenodes and datanodes. */
export const flightOptions = {
  flightAddress: defineOptionalOption({
    key: 'rfs.flight.address',
    type: addressSetting(),
    help: 'Address for Arrow Flight (beta), such as 127.0.0.1:8815. If unset, this daemon does not serve Flight.',
    scoped: true,
  }),
  flightWorkers: defineOption({
    key: 'rfs.flight.workers',
    type: integerSetting(1, 1024),
    default: '16',
    help:
      'Maximum number of concurrent Flight requests, each served by its own process. One user can use half of them. ' +
      'Additional requests wait. Lower it if the machine lacks rfs.flight.worker.memory for each of them.',
  }),
  flightWorkerMemoryBytes: defineOption({
    key: 'rfs.flight.worker.memory',
    type: byteSizeSetting(256 * 1024 * 1024),
    default: '1g',
    help:
      'Memory limit of a Flight request. A request that exceeds it is aborted. Raise it for files with large row ' +
      'groups.',
  }),
  flightTimeoutMs: defineOption({
    key: 'rfs.flight.timeout',
    type: durationSetting('s', 100),
    default: '2m',
    help: 'Idle timeout of a Flight request. Raise it for clients that pause for longer between batches.',
  }),
};
