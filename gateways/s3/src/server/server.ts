import { createServer, type RequestListener } from 'node:http';
import type { Clock } from '@rfs/base/env';
import { limitRequests, MAX_WORKER_BUFFERED_BYTES } from '@rfs/base/http';
import type { CertificateWatcher } from '@rfs/base/tls';
import { TlsTerminator, WorkerHttpConnections, type WorkerHttpServer } from '@rfs/protocol/http';

/** Longer than SDKs keep idle connections, so that they do not send a request into one that is being closed. */
const KEEP_ALIVE_MS = 75_000;
const DRAIN_MS = 5000;

/**
 * A worker's HTTP server for the S3 port, with TLS if there is a certificate. The listener times out request bodies.
 * `close` gives running requests a few seconds to finish.
 */
export function openS3Server(
  certificate: CertificateWatcher | undefined,
  listener: RequestListener,
  clock: Clock,
): WorkerHttpServer {
  let isClosing = false;
  const server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS });
  const serve: RequestListener = (request, response) => {
    // During shutdown, closes busy keep-alive connections too, so that their clients move to another gateway.
    if (isClosing) response.setHeader('Connection', 'close');
    listener(request, response);
  };
  const limited = limitRequests(server, serve, MAX_WORKER_BUFFERED_BYTES);
  server.on('request', limited).on('checkContinue', limited);
  const tls = certificate && new TlsTerminator('http/1.1', (socket) => server.emit('connection', socket), certificate);
  const connections = new WorkerHttpConnections(server, tls);
  return {
    accept: connections.accept,
    async close() {
      isClosing = true;
      server.close();
      await connections.close(clock, DRAIN_MS);
    },
  };
}
