import { FailureError, NewerRelease, StartRefused } from '@rfs/base/failure';
import { reportCommandError } from '@rfs/cli/options';
import type { Terminal } from '@rfs/cli/terminal';
import type { BackupSummary } from '@rfs/namenode/node';

/** The end of a sentence about a backup, and a line for each nameservice of a federation. */
export function describeBackup({ clusterId, timeMs, nameservices, lengthBytes }: BackupSummary): string {
  const files = nameservices.reduce((sum, { fileCount }) => sum + fileCount, 0);
  const parts = nameservices.flatMap(({ name, fileCount, index }) =>
    name === undefined ? [] : [`\n  ${name}: ${fileCount} files, up to log entry ${index}`],
  );
  return `backup of cluster ${clusterId} from ${new Date(timeMs).toISOString()}: ${files} files in ${lengthBytes} bytes.${parts.join('')}`;
}

/**
 * Tells the user why a file, a directory or a store cannot be used, and returns the exit code. Rethrows unexpected
 * errors.
 */
export function reportBackupError(
  name: string,
  error: unknown,
  terminal: Terminal,
  explain = ({ message }: Error): string => message,
): number {
  const isOfFile = error instanceof StartRefused || error instanceof NewerRelease;
  const isOfSystem = !(error instanceof FailureError) && (error as NodeJS.ErrnoException).code !== undefined;
  if (!isOfFile && !isOfSystem && (error as Error).name !== 'JournalCorruption')
    return reportCommandError(name, error, terminal);
  terminal.err(`${name}: ${explain(error as Error)}\n`);
  return 1;
}
