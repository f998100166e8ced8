/** The entry point and composition root of a datanode's worker thread. */
import { clientOptions, datanodeOptions } from '@rfs/base/config';
import { systemClock as clock, systemRandom } from '@rfs/base/system';
import { runWorker, type WorkerService } from '@rfs/base/threads';
import { openTracer } from '@rfs/base/tracing';
import { DiskSet, maxKeptReplicas } from '../store/index.js';
import { NodeTransferSocket, nodeNetwork, openDomainPeer } from '../transfer/index.js';
import { DataWorker, WORKER_ERRORS } from '../workers/index.js';
import { openHttpServer } from './http-server.js';
import { diskLatencyObserver, latenciesOf } from './latencies.js';
import { accessSettings, bandwidths, diskSettings, stripedReadSettings, transferSettings } from './settings.js';
import { DATA_PORT, type DatanodeWorkerCalls, type DatanodeWorkerContext, DOMAIN_SOCKET } from './worker-data.js';

async function start(context: DatanodeWorkerContext): Promise<WorkerService<DatanodeWorkerCalls>> {
  const { config, log, lifecycle, main, data, count: workers } = context;
  const thread = context.index + 1;
  const report = log.warn;
  const tracer = openTracer(config, { service: 'rfs-datanode', clock, random: systemRandom(), report });
  if (tracer !== undefined) {
    context.addLogFacts(() => tracer.logFacts);
    lifecycle.add('traces', () => tracer.close());
  }
  const latencies = latenciesOf(data.latencies);
  const diskSet = new DiskSet({
    ...{ clock, threads: data.threads, workers, thread },
    ...diskSettings(config),
    onLatency: diskLatencyObserver(latencies.disks),
  });
  diskSet.serve();
  const worker = new DataWorker({
    ...{ main, workers, thread, clock, diskSet, log, tracer },
    shared: data.shared,
    network: nodeNetwork,
    latencies: latencies.transfers,
    settings: config.live(transferSettings),
    access: accessSettings(config),
    bandwidths: config.live(bandwidths),
    client: stripedReadSettings(config),
    keptReplicas: maxKeptReplicas(await diskSet.files.descriptorLimit()),
  });
  worker.calls.update(data.state);
  lifecycle.add('transfers', () => worker.close());
  const http = await openHttpServer(context, { clock, random: systemRandom(), tracer }, worker);
  return {
    calls: { ...worker.calls, closeHttp: http.close },
    accept(handed) {
      if (handed.kind === DOMAIN_SOCKET) openDomainPeer(handed, (peer) => worker.domainSocket.accept(peer));
      else if (handed.kind === DATA_PORT) NodeTransferSocket.over(handed, (socket) => worker.dataPort.accept(socket));
      else http.accept(handed);
    },
  };
}

await runWorker({ options: { ...clientOptions, ...datanodeOptions }, errors: WORKER_ERRORS }, start);
