import { setDefaultHighWaterMark } from 'node:stream';
import { FailureError, isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { DfsClient } from '@rfs/client/dfs';
import { openNamespaceExport } from '@rfs/client/http';
import { defaultFsAuthority, namenodesWithFallbacks } from '@rfs/client/namenodes';
import { Credentials } from '@rfs/protocol/rpc';
import { tokenFromUrlString } from '@rfs/protocol/tokens';
import { initWorkerProcess, type WorkerStartMessage } from '../proxy/index.js';
import { FlightServer } from '../server/index.js';
import { readSettings } from './settings.js';

/** Serves the requests of the Flight proxy, as a client of the file system. */
function serve(start: WorkerStartMessage): void {
  const { config, log, callers, http } = readSettings(start.settings);
  const random = systemRandom().fork('flight');
  const authority = defaultFsAuthority(config);
  const namenodes = namenodesWithFallbacks(authority, config);
  let requestCount = 0;
  const server = new FlightServer({
    acquire: ({ token: bearer, ...user }) => {
      const token = bearer === undefined ? undefined : tokenFromUrlString(bearer);
      if (isFailure(token)) throw new FailureError(token);
      const credentials = token && new Credentials(config, {}).withToken(token);
      const caller = http.as({ ...user, bearer, credentials });
      // A new client has no state id, so it sees what this user has just written through another worker.
      const own = random.fork(`client ${requestCount++}`);
      const client = new DfsClient({
        authority,
        namenodes,
        config,
        ...user,
        credentials,
        clock: systemClock,
        random: own,
      });
      return {
        files: client,
        openExport: async (query) =>
          (await openNamespaceExport({ authority, http: caller }, { ...query, format: 'arrow' })).bytes,
        release: () => client.close(),
      };
    },
    callers,
    http,
    scratchDirectory: start.scratchDirectory,
    clock: systemClock,
    random: random.fork('names'),
    log,
  });
  server.accept(initWorkerProcess(start));
  process.on('disconnect', () => server.close());
}

// Otherwise gRPC would read 16 messages of an upload ahead, whatever their size.
setDefaultHighWaterMark(true, 0);
// Ctrl-C in a terminal also signals this process. Ignore it: the proxy stops its workers.
process.on('SIGINT', () => undefined);
process.once('message', (start) => serve(start as WorkerStartMessage));
