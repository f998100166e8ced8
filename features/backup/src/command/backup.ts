import { resolve } from 'node:path';
import { isatty } from 'node:tty';
import { escapeLine } from '@rfs/base/text';
import type { Command, CommandContext } from '@rfs/cli/contract';
import { openMetadataExportClient, takeGenericOptions } from '@rfs/cli/hadoop';
import { parseOptions, UsageError, unwrapParagraphs } from '@rfs/cli/options';
import { restrictStdoutFileToOwner, StandardInput, trustedLines } from '@rfs/cli/terminal';
import { fetchBackup, repeatFailedDownload } from '@rfs/client/http';
import { checkBackup, readBackup } from '@rfs/namenode/offline';
import yargs from 'yargs';
import { saveBackup } from '../save.js';
import { describeBackup, reportBackupError } from './text.js';

const USAGE = `$0 FILE | --verify FILE

Writes a consistent backup of the namespace of a running cluster, with all nameservices. Requires superuser privileges.
FILE can be "-" for standard output or, with --verify, for standard input.

The backup contains no blocks, no cluster secret and no KMS keys. "rfs restore" restores a namenode from it, and
"rfs meta query --backup" queries it. If rfs.backup.dir is set, the namenodes take backups automatically.`;

const STANDARD_STREAM = '-';

/** `rfs backup`: takes a backup, or checks one. */
export const backupCommand: Command = {
  run: (args, context) => run(args, context).catch((error) => reportBackupError('rfs backup', error, context.terminal)),
};

async function run(args: readonly string[], context: CommandContext): Promise<number> {
  const { terminal, workingDirectory } = context;
  const generic = takeGenericOptions(args);
  const parser = yargs([])
    .parserConfiguration({ 'parse-positional-numbers': false })
    .usage(unwrapParagraphs(USAGE))
    .option('verify', { type: 'boolean', describe: 'verify the whole FILE; no cluster is required' })
    .option('json', { type: 'boolean', default: generic.json, describe: 'print one line of JSON' });
  const found = await parseOptions('rfs backup', parser, generic.rest, terminal);
  if (typeof found === 'number') return found;
  const [file, ...more] = (found as unknown as { readonly _: readonly string[] })._;
  if (file === undefined || more.length > 0) throw new UsageError('expected one file; see rfs backup --help');
  const isStream = file === STANDARD_STREAM;
  const path = resolve(workingDirectory, file);
  const fetch = () => fetchBackup(openMetadataExportClient(generic, context, '/').client);
  const work = found.verify
    ? () => (isStream ? verifyInput() : readBackup(path))
    : () => (isStream ? toOutput(fetch) : repeatFailedDownload(async () => saveBackup(path, await fetch())));
  const summary = await work();
  const text = found.json
    ? JSON.stringify(summary)
    : `${isStream ? 'It' : escapeLine(file)} is a complete ${describeBackup(summary)}`;
  terminal[isStream && !found.verify ? 'err' : 'out'](trustedLines(`${text}\n`));
  return 0;
}

function verifyInput() {
  const input = new StandardInput();
  return checkBackup('standard input', input).finally(() => input.close());
}

async function toOutput(fetch: () => Promise<AsyncIterable<Uint8Array>>) {
  if (isatty(1)) throw new UsageError('a backup is binary data: specify a file, or redirect standard output');
  restrictStdoutFileToOwner();
  return checkBackup("the namenode's response", await fetch(), write);
}

function write(piece: Uint8Array): Promise<void> {
  const { stdout } = process;
  // The callback gets the error too.
  if (stdout.listenerCount('error') === 0) stdout.on('error', () => undefined);
  return new Promise((resolve, reject) => stdout.write(piece, (error) => (error ? reject(error) : resolve())));
}
