import type { Socket } from 'node:net';
import { flightOptions, httpSchemeOf } from '@rfs/base/config';
import { systemClock } from '@rfs/base/system';
import { configuredHttpAddresses } from '@rfs/client/http';
import { defaultFsAuthority } from '@rfs/client/namenodes';
import { serverCertificate, TlsTerminator } from '@rfs/protocol/http';
import { createNamenodeBackedAuthenticator } from '../authentication/index.js';
import { FlightProxy } from '../proxy/index.js';
import type { ProxyStartMessage } from './listener.js';
import { readSettings } from './settings.js';

/** Takes the Flight connections of a daemon, and passes their requests to workers. */
function serve({ settings, workerProgram }: ProxyStartMessage): void {
  const { config, log, callers, http } = readSettings(settings);
  const proxy = new FlightProxy({
    program: new URL(workerProgram),
    settings,
    workerCount: config.get(flightOptions.flightWorkers),
    maxMemoryBytes: config.get(flightOptions.flightWorkerMemoryBytes),
    timeoutMs: config.get(flightOptions.flightTimeoutMs),
    callers,
    identify: callers.isSecure
      ? createNamenodeBackedAuthenticator(http, configuredHttpAddresses(defaultFsAuthority(config), config))
      : undefined,
    clock: systemClock,
    log,
  });
  const certificate = httpSchemeOf(config) === 'https' ? serverCertificate(config) : undefined;
  certificate?.start(systemClock, log);
  const tls = certificate && new TlsTerminator('h2', (socket) => proxy.accept(socket), certificate);
  process.on('message', (_message, socket) => {
    // There is no socket if the client has disconnected in the meantime.
    if (socket === undefined) return;
    if (tls === undefined) proxy.accept(socket as Socket);
    else tls.server.emit('connection', socket);
  });
  process.on('disconnect', () => {
    certificate?.close();
    void tls?.close();
    proxy.close();
  });
}

// Ctrl-C in a terminal also signals this process. Ignore it: the daemon stops the proxy.
process.on('SIGINT', () => undefined);
process.once('message', (start) => serve(start as ProxyStartMessage));
