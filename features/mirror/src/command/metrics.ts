import { createServer } from 'node:http';
import type { Address } from '@rfs/base/config';
import { limitRequests } from '@rfs/base/http';
import { Metrics } from '@rfs/base/metrics';
import { destroyOnDeadPeer, listenOn } from '@rfs/base/network';
import { measureCertificateExpiry } from '@rfs/base/tls';
import { UsageError } from '@rfs/cli/options';
import type { Mirror } from '../engine/index.js';

/** Serves the metrics of a mirror. They name no file, so everybody may read them. Returns the function that closes the port. */
export async function serveMetrics(
  { host, port }: Address,
  mirror: Mirror,
  failedRounds: () => number,
): Promise<() => void> {
  const metrics = new Metrics();
  metrics.measure('rfs_mirror_lag_seconds', "The age of the target's newest snapshot", () => mirror.lagMs / 1000);
  metrics.measure(
    'rfs_mirror_skipped_entries',
    'Entries that the last round could not copy',
    () => mirror.skippedCount,
  );
  metrics.measureTotal('rfs_mirror_files_total', 'Files and appends that were copied', () => mirror.totals.files);
  metrics.measureTotal(
    'rfs_mirror_bytes_total',
    'Bytes that were read to copy or compare them',
    () => mirror.totals.bytes,
  );
  metrics.measureTotal('rfs_mirror_failed_rounds_total', 'Rounds that failed and were retried', failedRounds);
  measureCertificateExpiry(metrics, mirror.certificates);
  const server = createServer();
  const serve = limitRequests(server, async (request, response) => {
    if (request.url !== '/metrics') response.writeHead(404).end();
    else response.writeHead(200, { 'content-type': metrics.contentType }).end(await metrics.text());
  });
  const opened = await listenOn(server.on('request', serve).on('connection', destroyOnDeadPeer), { host, port }).catch(
    (error: Error) => {
      throw new UsageError(`--metrics: ${error.message}`);
    },
  );
  return () => {
    opened.close();
    server.closeAllConnections();
  };
}
