import type { TransferNetwork } from '@rfs/protocol/transfer';
import { DiskSet, replicaFileCacheCapacity } from '../../store/index.js';
import { transferSettings } from '../../transfer/index.js';
import { DataWorker } from '../../workers/index.js';
import type { DatanodeEnv } from '../env.js';
import { createWorkerHistograms, diskLatencyObserver } from '../metrics/latencies.js';
import type { ThreadPlatform } from '../platform.js';
import { accessSettings, bandwidthSettings, diskSettings, stripedReadSettings } from '../settings.js';
import { diskStallLogger } from '../storage/disks.js';
import type { DatanodeWorkerContext } from './worker-data.js';

/** The external dependencies of a worker. */
interface DataWorkerEnv extends ThreadPlatform, Pick<DatanodeEnv, 'clock' | 'tracer'> {
  readonly transferNetwork: TransferNetwork;
}

/** Builds the data path of one worker thread. It is closed with the lifecycle of `context`. */
export async function openDataWorker(
  context: Omit<DatanodeWorkerContext, 'addLogFacts' | 'parkIfStopping'>,
  { clock, tracer, network, transferNetwork, diskCalls }: DataWorkerEnv,
): Promise<DataWorker> {
  const { config, log, lifecycle, main, data, count: workers } = context;
  const thread = context.index + 1;
  const latencies = createWorkerHistograms(data.latencies);
  const diskSet = new DiskSet({
    ...{ clock, threads: data.threads, workers, thread },
    ...diskSettings(config),
    ...diskCalls,
    onStall: diskStallLogger(log),
    onLatency: diskLatencyObserver(latencies.disks, context.metrics),
  });
  diskSet.serve();
  const worker = new DataWorker({
    ...{ main, workers, thread, clock, diskSet, log, tracer },
    shared: data.shared,
    network: transferNetwork,
    latencies: latencies.transfers,
    settings: config.live(transferSettings),
    access: accessSettings(config),
    bandwidths: config.live(bandwidthSettings),
    client: stripedReadSettings(config),
    clientNetwork: network,
    keptReplicas: replicaFileCacheCapacity(await diskSet.files.descriptorLimit()),
  });
  worker.calls.update(data.state);
  config.onAdopt(() => worker.admissions.flush());
  lifecycle.add('transfers', () => worker.close());
  return worker;
}
