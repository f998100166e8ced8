import { printable } from '@rfs/base/text';
import {
  type Conversion,
  convertFile,
  type FoundFile,
  filesBelow,
  needsConversion,
  usablePolicy,
} from '@rfs/client/moving';
import { interruptible, type Terminal } from '../../terminal/index.js';
import { Progress } from '../balancer/progress.js';
import type { Admin } from '../dfsadmin/connection.js';
import type { Output } from '../dfsadmin/verbs.js';
import { EXIT_INTERRUPTED, eachFile } from './each-file.js';

/** The number of files that are converted concurrently. Each keeps a few stripes in memory. */
const WIDTH = 4;

/** `rfs ec -convert`. Running it again resumes with the remaining files. */
export async function convert(
  admin: Admin,
  terminal: Terminal,
  word: string,
  name: string,
  waivers: Pick<Conversion, 'readersClosed' | 'ignoreRacks'>,
): Promise<Output> {
  const { path } = admin.at(word);
  const connector = admin.connector(word);
  const { files, namenodes, clock } = connector;
  const { replication } = await files.serverDefaults();
  const policy = await usablePolicy(connector, name, replication);
  const before = await files.getContentSummary(path);
  const progress = new Progress(terminal, clock, word, before.lengthBytes);
  const counts = { converted: 0, convertedBytes: 0, unchanged: 0, failed: 0 };
  const failed = (file: FoundFile, reason: string): void => {
    counts.failed++;
    terminal.err(`${terminal.interactive ? '\r\x1b[K' : ''}${printable(`Not converted: ${file.path}: ${reason}`)}\n`);
  };
  const isComplete = await interruptible(async (stop) => {
    const conversion = {
      ...waivers,
      policy,
      replication,
      stop,
      advance: (bytes: number) => progress.advance(bytes / 2),
    };
    const work = async (file: FoundFile): Promise<void> => {
      stop.throwIfAborted();
      if (needsConversion(file, policy)) {
        await convertFile(connector, file, conversion);
        counts.converted++;
        counts.convertedBytes += file.status.length;
      } else {
        counts.unchanged++;
        progress.advance(file.status.length);
      }
    };
    await eachFile(filesBelow(namenodes, path), WIDTH, work, failed);
    return true;
  }).finally(() => progress.end());
  const text =
    `Converted ${counts.converted} file(s) with ${counts.convertedBytes} bytes to ${policy.name}. ` +
    `${counts.unchanged} already had the policy, ${counts.failed} failed.\n` +
    (isComplete ? '' : 'Stopped. Run the command again to resume.\n');
  const exitCode = isComplete ? (counts.failed > 0 ? 2 : 0) : EXIT_INTERRUPTED;
  return { text, json: { path, policy: policy.name, ...counts, stopped: !isComplete }, exitCode };
}
