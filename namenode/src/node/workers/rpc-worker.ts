/** The entry point and composition root of a namenode's RPC worker thread. */
import { namenodeOptions as options } from '@rfs/base/config';
import { type AcceptedConnection, type Network, systemNetwork } from '@rfs/base/network';
import { systemClock as clock, systemRandom } from '@rfs/base/system';
import { RecordChannel, runWorker, type WorkerContext, type WorkerService } from '@rfs/base/threads';
import { watchClusterCertificate } from '@rfs/base/tls';
import { openTracer } from '@rfs/base/tracing';
import { ClusterSecret, RelayWorkerEnd, workerRpcLimits } from '@rfs/protocol/rpc';
import { MAX_CACHED_DIRECTORIES } from '../../namespace/index.js';
import { openLmdbViews } from '../../store/index.js';
import { type WorkerMethod, WorkerReads, workerProtocolTable } from '../../workers/index.js';
import { auditSettings, blockTokenSettings, serviceConfig } from '../config.js';
import { clientPortOptions, openRpcPort } from '../ports/rpc-port.js';
import { slowCallSink } from '../slow-calls.js';
import { postRecords, type RpcMainThreadCalls, type RpcWorkerCalls, type RpcWorkerData } from './worker-calls.js';

async function start(
  context: WorkerContext<RpcMainThreadCalls, RpcWorkerData>,
): Promise<WorkerService<RpcWorkerCalls>> {
  const { index, count, data, main, config, log, metrics, lifecycle } = context;
  const tracer = openTracer(config, { service: 'rfs-namenode', clock, random: systemRandom(), report: log.warn });
  if (tracer !== undefined) lifecycle.add('traces', () => tracer.close());
  const defer = systemNetwork.atEndOfIteration;
  const channel = new RecordChannel({ clock, defer, post: postRecords(main) });
  lifecycle.add('records', () => channel.flush());
  const reads = new WorkerReads({
    channel,
    clock,
    defer,
    logger: log,
    openViews: (directory) => openLmdbViews(directory, context.parkIfStopping),
    maxDirectories: MAX_CACHED_DIRECTORIES,
    config: serviceConfig(config),
    callQueue: data.callQueue,
    blockTokens: data.secret === undefined ? undefined : blockTokenSettings(config, new ClusterSecret(data.secret)),
    audit: config.get(options.auditFile) === undefined ? undefined : auditSettings(config),
    auditsDecisions: data.auditsDecisions,
    slowCalls: slowCallSink(config, (call) => main.notify('slowCall', call)),
  });
  lifecycle.add('reads', () => reads.close());

  // The main thread has opened the same ports in the same order, and names each by its position.
  const ports: { readonly noDelay: boolean; accept(connection: AcceptedConnection): void }[] = [];
  const network: Network = {
    ...systemNetwork,
    listen: async ({ host, port, noDelay }, accept) => {
      ports.push({ noDelay, accept });
      return { host, port, close: () => undefined };
    },
  };
  const port = clientPortOptions(config, log, {
    credentials: { certificate: watchClusterCertificate(config, { clock, log }, lifecycle) },
    acls: undefined,
    failedLogins: { record: (login) => main.notify('loginFailed', login) },
    tokens: {
      verify: (identifier, done) => void main.call('verifyToken', Uint8Array.from(identifier)).then(done),
      // The main thread checks this for each call.
      hasEnded: () => false,
    },
  });
  const served = metrics
    .counters('rfs_worker_reads_total', 'Reads that an RPC worker has served instead of the main thread', 'worker')
    .of(String(index));
  const server = await openRpcPort(log, {
    ...port,
    table: workerProtocolTable(reads),
    clock,
    network,
    tracer,
    relay: new RelayWorkerEnd(channel),
    limits: workerRpcLimits(port.limits, count),
    stateId: () => reads.stateId,
    onCall: ({ name }, tookMs, failed) => {
      served.count++;
      reads.completed(name as WorkerMethod, tookMs, failed);
    },
  });
  lifecycle.add('rpc server', () => new Promise<void>((closed) => server.close(closed)));

  return {
    calls: { records: (bytes, values) => channel.receive(bytes, values) },
    accept({ kind, open }) {
      const { noDelay, accept } = ports[Number(kind)]!;
      accept((onread) => {
        const socket = open({ ...(onread && { onread }), pauseOnCreate: true, allowHalfOpen: false });
        return noDelay ? socket : socket.setNoDelay(true).setNoDelay(false);
      });
    },
  };
}

await runWorker({ options }, start);
