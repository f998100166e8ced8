import { resolve } from 'node:path';
import { explainFileError } from '@rfs/base/disk';
import type { LogIndex } from '@rfs/base/ids';
import { formatLossReport } from '@rfs/base/loss-report';
import type { Command, CommandContext } from '@rfs/cli/contract';
import { createSystemRuntime, loadDaemonConfig, namenodeSettings } from '@rfs/cli/daemon';
import { UsageError } from '@rfs/cli/options';
import { trustedLines } from '@rfs/cli/terminal';
import { listDiscardableEntries, traceUnappliedEntries } from '@rfs/namenode/offline';
import { findLossesFromOverwrite } from '../restore/losses.js';
import { type RestoreResult, restoreAsSoleMember, restoreBackup } from '../restore/restore.js';
import { adoptNewerReplicas } from './adopt.js';
import { reportRestoreLosses } from './losses.js';
import { describeBackup, reportBackupError } from './text.js';

const RESTORE = {
  name: 'restore',
  takesWords: true,
  usage: `$0 FILE | --in-place [--discard-from INDEX] | --report [FILE] | --adopt [PATH...] [options]

Restores a stopped namenode from a file written by "rfs backup". The namenode becomes the only member of its Raft group, with the
addresses, name and store in its configuration, and starts in safe mode. The other members then join, with empty directories or
restored from the same backup.

Run it as the namenode's user, with the namenode's configuration. In a federation, run it on one namenode of each nameservice.`,
  switches: {
    overwrite:
      'delete the file system that is currently in the name directories or the remote store, and list what is lost',
    'dry-run':
      'only list the changes that this namenode has and the backup lacks. With --in-place, replay the journal on a copy of the store, or list what --discard-from would discard',
    'keep-credentials':
      'keep all tokens and S3 keys valid, also those that were revoked after the backup or in lost log entries',
    json: 'print the loss report as one line of JSON',
    'in-place': "recover from this namenode's own state, without a backup, after a majority is permanently lost",
    report: 'report which files of the running cluster are lost, changed or open, and how many blocks are newer',
    adopt: 'in the running cluster, update appended or truncated files to the content of their newer replicas',
  },
  parameters: {
    'discard-from': 'with --in-place, discard this log entry and all later ones, because it crashes every namenode',
  },
};

const SECRET_LINES = {
  kept: () => '',
  new: (path: string) =>
    `${path} is a new cluster secret, so all earlier tokens and S3 keys are invalid. To keep them, use --keep-credentials and put the old secret there.\n`,
  missing: (path: string) => `${path} is missing. Copy the cluster secret of the root group there.\n`,
};

const NEXT_STEPS = `Next:
  1. Start this namenode. Start the other members with the same cluster secret, and empty name directories or this backup restored.
  2. Restart the datanodes. The cluster stays in safe mode and deletes nothing.
  3. See what is lost:          rfs restore --report
  4. Accept the loss:           rfs dfsadmin -safemode forceExit
  5. Recover appended data:     rfs restore --adopt
`;

/** `rfs restore`: prepares a stopped namenode, tells what a restored cluster has lost, or adopts its newer replicas. */
export const restoreCommand: Command = {
  run(args, context) {
    const refused = (error: unknown) => reportBackupError('rfs restore', error, context.terminal, explainFileError);
    for (const [flag, command] of Object.entries({ '--report': reportRestoreLosses, '--adopt': adoptNewerReplicas })) {
      if (args.includes(flag)) return command.run(args.toSpliced(args.indexOf(flag), 1), context).catch(refused);
    }
    return prepare(args, context).catch(refused);
  },
};

async function prepare(args: readonly string[], context: CommandContext): Promise<number> {
  const settings = namenodeSettings(context.features);
  const configured = await loadDaemonConfig({ ...RESTORE, ...settings }, args, context);
  if (typeof configured === 'number') return configured;
  const { config, switches, parameters, words } = configured;
  const [file] = words;
  const [overwrites, isDryRun, isJson] = ['overwrite', 'dry-run', 'json'].map((name) => switches.has(name));
  if (words.length !== (switches.has('in-place') ? 0 : 1))
    throw new UsageError('expected either one file or --in-place; see rfs restore --help');
  if (file === undefined && (overwrites || isJson))
    throw new UsageError('--overwrite and --json need a file; see rfs restore --help');
  const index = parameters['discard-from'];
  if (index !== undefined && (file !== undefined || !/^\d+$/.test(index)))
    throw new UsageError('--discard-from needs --in-place and the index of a log entry; see rfs restore --help');
  const revokesCredentials = !switches.has('keep-credentials');
  const { terminal } = context;
  const env = await createSystemRuntime(config, 'namenode', context.features);
  try {
    if (file === undefined) {
      const discardFrom = index === undefined ? undefined : (Number(index) as LogIndex);
      const print = (line: string): Promise<void> => {
        terminal.out(trustedLines(`${line}\n`));
        return terminal.taken();
      };
      if (discardFrom !== undefined) {
        await print('Log entries to discard:');
        await listDiscardableEntries(config, env, discardFrom, print);
      } else if (isDryRun) {
        await traceUnappliedEntries(config, env, print);
        await print('All entries were applied to a copy of the store.');
      }
      if (isDryRun) return 0;
      const result = await restoreAsSoleMember(config, env, revokesCredentials, discardFrom);
      terminal.out(trustedLines(formatRestoreResult(result, revokesCredentials)));
      return 0;
    }
    const path = resolve(context.workingDirectory, file);
    if (overwrites || isDryRun || isJson) {
      const report = await findLossesFromOverwrite(config, env, path);
      terminal.out(trustedLines(`${isJson ? JSON.stringify(report) : formatLossReport(report)}\n`));
    }
    if (isDryRun) return 0;
    const text = formatRestoreResult(
      await restoreBackup(config, env, path, { overwrites: overwrites === true, revokesCredentials }),
      revokesCredentials,
    );
    // With --json, standard output has only the report.
    if (isJson) terminal.err(trustedLines(text));
    else terminal.out(trustedLines(text));
    return 0;
  } finally {
    await env.flush();
  }
}

function formatRestoreResult(
  { self, lost, lastIndex, from, secret }: RestoreResult,
  revokesCredentials: boolean,
): string {
  const others = from?.backup.nameservices.filter((state) => state !== from.state).map(({ name }) => name) ?? [];
  return [
    from === undefined ? '' : `Restored the ${describeBackup(from.backup)}\n`,
    `${self.name} is now the only member of ${from?.state.name ?? 'its group'} and has all entries up to ${lastIndex}.\n`,
    lost.length === 0 ? '' : `Removed members: ${lost.map(({ name, rpc }) => `${name} (${rpc})`).join(', ')}.\n`,
    others.length === 0
      ? ''
      : 'If the other nameservices are lost too, restore the same file on one namenode of each: ' +
        `${others.join(', ')}.\n` +
        'Do not restore a nameservice that still has its directories, and run "rfs federation recover" after step ' +
        '2.\n',
    SECRET_LINES[secret.is](secret.path),
    revokesCredentials ? 'All earlier tokens and S3 keys are revoked, because --keep-credentials was not given.\n' : '',
    NEXT_STEPS,
  ].join('');
}
