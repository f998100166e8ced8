/** The entry point and composition root of a datanode's worker thread. */
import { clientOptions, datanodeOptions } from '@rfs/base/config';
import { systemClock as clock, systemRandom } from '@rfs/base/system';
import { runWorker, type WorkerService } from '@rfs/base/threads';
import { openTracer } from '@rfs/base/tracing';
import { DescriptorSocket, descriptorTransferNetwork, NodeTransferSocket } from '@rfs/protocol/transfer';
import { openDomainSocketPeer } from '../transfer/index.js';
import { CROSS_THREAD_ERROR_CLASSES } from '../workers/index.js';
import { systemPlatform } from './platform.js';
import { openHttpServer } from './worker/http-server.js';
import { openDataWorker } from './worker/open-data-worker.js';
import {
  DATA_CONNECTION_KIND,
  type DatanodeWorkerCalls,
  type DatanodeWorkerContext,
  DOMAIN_SOCKET_CONNECTION_KIND,
} from './worker/worker-data.js';

async function start(context: DatanodeWorkerContext): Promise<WorkerService<DatanodeWorkerCalls>> {
  const { config, log, lifecycle } = context;
  const report = log.warn;
  const tracer = openTracer(config, { service: 'rfs-datanode', clock, random: systemRandom(), report });
  if (tracer !== undefined) {
    context.addLogFacts(() => tracer.logFacts);
    lifecycle.add('traces', () => tracer.close());
  }
  const worker = await openDataWorker(context, {
    ...systemPlatform,
    clock,
    tracer,
    transferNetwork: descriptorTransferNetwork(),
  });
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
    acceptDescriptor: (descriptor, onClosed) =>
      DescriptorSocket.over(descriptor, (socket) => worker.dataPort.accept(socket), onClosed),
  };
}

await runWorker({ options: { ...clientOptions, ...datanodeOptions }, errors: CROSS_THREAD_ERROR_CLASSES }, start);
