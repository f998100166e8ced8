import { pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import type { LossReportEntry } from '@rfs/base/loss-report';
import { systemClock } from '@rfs/base/system';
import type { DfsAdminClient } from '@rfs/cli/commands/dfsadmin';
import { createAdminCommand } from '@rfs/cli/commands/dfsadmin';
import { refusalError } from '@rfs/protocol/exceptions';
import { SafeModeActionProto } from '@rfs/protocol/messages';
import { fetchRestoreLosses } from './losses.js';

const HELP = `rfs restore --adopt [PATH...]

Updates the files that "rfs restore --report" lists with newer replicas to the content of those replicas (default: all of them).
Each file then contains a prefix of its content at the time the namenodes were lost. A file that was only appended to has its
old bytes and more. A file that was truncated has the data written after the truncate. The two cases cannot be distinguished.
Requires superuser privileges. All datanodes must be live, and safe mode must be off.`;

const POLL_MS = 200;
/** A block recovery starts with the next heartbeat, and a failed recovery is retried after 30 heartbeats. */
const TIMEOUT_MS = 180_000;

/** `rfs restore --adopt`: recovers the files that were appended to or truncated after the restored state. */
export const adoptNewerReplicas = createAdminCommand({
  name: 'rfs restore',
  help: HELP,
  options: (parser) => parser,
  parse:
    (words) =>
    async (admin, { terminal }) => {
      // Otherwise each call would wait for the end of safe mode.
      if ((await admin.namenodes.call('setSafeMode', { action: SafeModeActionProto.SAFEMODE_GET })).result)
        throw refusalError('IOException', 'The cluster is in safe mode. See "rfs restore --report" first');
      const { adoptable } = await fetchRestoreLosses(admin.web);
      const changes = new Map(adoptable.map((file) => [file.path, describeChange(file)]));
      // A snapshot shares the block with its live file.
      const paths = words.length > 0 ? words : [...changes.keys()].filter((path) => !path.includes('/.snapshot/'));
      const adopted: string[] = [];
      for (const src of paths) {
        try {
          await admin.namenodes.call('rfsAdoptReplicas', { src, clientName: 'rfs-restore' });
          adopted.push(src);
          // The namespace forgets the old length, so it is printed at once.
          terminal.err(`${changes.get(src) ?? src}\n`);
        } catch (error) {
          if (!(error instanceof FailureError)) throw error;
          terminal.err(`${error.message}\n`);
        }
      }
      for (const src of adopted) await untilClosed(admin, src);
      const text = `Files that have adopted their newer replicas: ${adopted.length} of ${paths.length}.`;
      if (adopted.length < paths.length) throw refusalError('IOException', text);
      return [{ adopted }, text];
    },
});

function describeChange({ path, originalBytes, recoveredBytes }: LossReportEntry): string {
  return `${path}: ${originalBytes} bytes in the restored state, ${recoveredBytes} on the datanodes`;
}

async function untilClosed({ namenodes }: DfsAdminClient, src: string): Promise<void> {
  for (let waitedMs = 0; waitedMs < TIMEOUT_MS; waitedMs += POLL_MS) {
    if ((await namenodes.call('isFileClosed', { src })).result) return;
    await pause(systemClock, POLL_MS);
  }
  throw refusalError(
    'IOException',
    `The recovery of ${src} is still in progress. "rfs fsck -openforwrite -explain" shows what it is waiting for`,
  );
}
