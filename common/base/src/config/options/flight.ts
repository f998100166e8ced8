import { option, optional } from '../option.js';
import { address, duration, integer, size } from '../types.js';

/** Settings of Arrow Flight, on namenodes and datanodes. */
export const flightOptions = {
  flightAddress: optional({
    key: 'rfs.flight.address',
    type: address(),
    help: 'Address for Arrow Flight (beta), such as 127.0.0.1:8815. If unset, this daemon does not serve Flight.',
    scoped: true,
  }),
  flightWorkers: option({
    key: 'rfs.flight.workers',
    type: integer(1, 1024),
    default: '16',
    help: 'Maximum number of concurrent Flight requests, each served by its own process. One user can use half of them. Additional requests wait.',
  }),
  flightWorkerMemoryBytes: option({
    key: 'rfs.flight.worker.memory',
    type: size(256 * 1024 * 1024),
    default: '1g',
    help: 'Memory limit of a Flight request. A request that exceeds it is aborted.',
  }),
  flightTimeoutMs: option({
    key: 'rfs.flight.timeout',
    type: duration('s', 100),
    default: '2m',
    help: 'Idle timeout of a Flight request.',
  }),
};
