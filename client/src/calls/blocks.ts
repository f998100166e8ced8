import type { LocatedBlockProto } from '@rfs/protocol/messages';
import type { BlockCalls, BlockLocation } from '../api/index.js';
import { MAX_REPLICATION, waitForFileClosed } from '../files/index.js';
import { checkInteger, checkOptions, ErrnoRefusal, fetchFileStatus, type Session } from '../session/index.js';

/** The implementation of BlockCalls. */
export function blockCalls(session: Session): BlockCalls {
  return {
    async blockLocations(path, options) {
      const { start = 0, end = Number.MAX_SAFE_INTEGER - 1, signal } = checkOptions(options, ['start', 'end']);
      const length = checkInteger('end', end, checkInteger('start', start)) - start + 1;
      return session.call('blockLocations', path, { signal }, async (absolute, client) =>
        (await client.blockLocations(absolute, start, length)).blocks.map(locationOf),
      );
    },

    setReplication: (path, replication, options) =>
      session.call('setReplication', path, options, async (absolute, client) => {
        if (await client.setReplication(absolute, checkInteger('replication', replication, 1, MAX_REPLICATION))) return;
        const { kind } = await fetchFileStatus(client, absolute);
        throw new ErrnoRefusal(kind === 'directory' ? 'EISDIR' : 'ENOTSUP', 'only a replicated file has a replication');
      }),

    concat: (path, sources, options) =>
      session.call('concat', path, options, (absolute, client) =>
        client.concat(
          absolute,
          sources.map((source) => session.resolve(source)),
        ),
      ),

    checksum: (path, options) =>
      session.call('checksum', path, options, async (absolute, client) => {
        const { algorithm, bytes } = await client.fileChecksum(absolute);
        return { algorithm, hex: Buffer.from(bytes).toString('hex') };
      }),

    recoverLease: (path, options) =>
      session.call('recoverLease', path, options, async (absolute, client) => {
        if (!(await client.recoverLease(absolute))) await waitForFileClosed(client, absolute);
      }),

    contentSummary: (path, options) =>
      session.call('contentSummary', path, options, async (absolute, client) => {
        const summary = await client.getContentSummary(absolute);
        return {
          size: summary.lengthBytes,
          spaceConsumed: summary.spaceConsumedBytes,
          fileCount: summary.fileCount,
          directoryCount: summary.directoryCount,
          quota: summary.quota < 0 ? undefined : summary.quota,
          spaceQuota: summary.spaceQuotaBytes < 0 ? undefined : summary.spaceQuotaBytes,
        };
      }),

    statfs: (path, options) =>
      session.call('statfs', path, options, async (absolute, client) => {
        await fetchFileStatus(client, absolute);
        const { capacityBytes, usedBytes, remainingBytes } = await client.fsStats();
        return { bsize: 1, blocks: capacityBytes, bfree: capacityBytes - usedBytes, bavail: remainingBytes };
      }),
  };
}

function locationOf({ offset, b, locs, corrupt }: LocatedBlockProto): BlockLocation {
  const datanodes = locs.map(({ id, location = '' }) => ({
    host: id.hostName,
    address: id.ipAddr,
    port: id.xferPort,
    rack: location,
  }));
  return { offset, length: b.numBytes ?? 0, datanodes, corrupt };
}
