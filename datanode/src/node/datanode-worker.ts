/** The entry point and composition root of a datanode's worker thread. */
import { clientOptions, datanodeOptions } from '@rfs/base/config';
import { systemClock as clock, systemRandom } from '@rfs/base/system';
import { runWorker, type WorkerService } from '@rfs/base/threads';
import { openTracer } from '@rfs/base/tracing';
import { DiskSet, replicaFileCacheCapacity } from '../store/index.js';
import { NodeTransferSocket, openDomainSocketPeer, tcpTransferNetwork } from '../transfer/index.js';
import { CROSS_THREAD_ERROR_CLASSES, DataWorker } from '../workers/index.js';
import { diskStallLogger } from './disks.js';
import { openHttpServer } from './http-server.js';
import { createWorkerHistograms, diskLatencyObserver } from './latencies.js';
import { accessSettings, bandwidthSettings, diskSettings, stripedReadSettings, transferSettings } from './settings.js';
import {
  DATA_CONNECTION_KIND,
  type DatanodeWorkerCalls,
  type DatanodeWorkerContext,
  DOMAIN_SOCKET_CONNECTION_KIND,
} from './worker-data.js';

async function start(context: DatanodeWorkerContext): Promise<WorkerService<DatanodeWorkerCalls>> {
  const { config, log, lifecycle, main, data, count: workers } = context;
  const thread = context.index + 1;
  const report = log.warn;
  const tracer = openTracer(config, { service: 'rfs-datanode', clock, random: systemRandom(), report });
  if (tracer !== undefined) {
    context.addLogFacts(() => tracer.logFacts);
    lifecycle.add('traces', () => tracer.close());
  }
  const latencies = createWorkerHistograms(data.latencies);
  const diskSet = new DiskSet({
    ...{ clock, threads: data.threads, workers, thread },
    ...diskSettings(config),
    onStall: diskStallLogger(log),
    onLatency: diskLatencyObserver(latencies.disks),
  });
  diskSet.serve();
  const worker = new DataWorker({
    ...{ main, workers, thread, clock, diskSet, log, tracer },
    shared: data.shared,
    network: tcpTransferNetwork,
    latencies: latencies.transfers,
    settings: config.live(transferSettings),
    access: accessSettings(config),
    bandwidths: config.live(bandwidthSettings),
    client: stripedReadSettings(config),
    keptReplicas: replicaFileCacheCapacity(await diskSet.files.descriptorLimit()),
  });
  worker.calls.update(data.state);
  lifecycle.add('transfers', () => worker.close());
  const http = await openHttpServer(context, { clock, random: systemRandom(), tracer }, worker);
  return {
    calls: { ...worker.calls, closeHttp: http.close },
    accept(handed) {
      if (handed.kind === DOMAIN_SOCKET_CONNECTION_KIND)
        openDomainSocketPeer(handed, (peer) => worker.domainSocket.accept(peer));
      else if (handed.kind === DATA_CONNECTION_KIND)
        NodeTransferSocket.over(handed, (socket) => worker.dataPort.accept(socket));
      else http.accept(handed);
    },
  };
}

await runWorker({ options: { ...clientOptions, ...datanodeOptions }, errors: CROSS_THREAD_ERROR_CLASSES }, start);
