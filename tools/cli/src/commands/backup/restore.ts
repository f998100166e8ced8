import { resolve } from 'node:path';
import { type Restored, restoreBackup, restoreInPlace } from '@rfs/namenode/node';
import { configure, RESTORE, systemEnv } from '../../daemon/index.js';
import { UsageError } from '../../options/index.js';
import type { Command, CommandContext } from '../../terminal/index.js';
import { scopeOf } from '../namenode-scope.js';
import { adoptReplicas } from './adopt.js';
import { reportLosses } from './losses.js';
import { describeBackup, explain } from './text.js';

const SECRET_LINES = {
  kept: () => '',
  new: (path: string) =>
    `${path} is a new cluster secret, so all earlier tokens and S3 keys are invalid. To keep them, put the old secret there.\n`,
  missing: (path: string) => `${path} is missing. Copy the cluster secret of the root group there.\n`,
};

const NEXT_STEPS = `Next:
  1. Start this namenode. Start the other members with empty name directories and the same cluster secret.
  2. Restart the datanodes. The cluster stays in safe mode and deletes nothing.
  3. See what is lost:          rfs restore --report
  4. Accept it:                 rfs dfsadmin -safemode forceExit
  5. Keep what was appended to: rfs restore --adopt
`;

/** `rfs restore`: prepares a stopped namenode, tells what a restored cluster has lost, or adopts its newer replicas. */
export const restore: Command = {
  run(args, context) {
    for (const [flag, command] of Object.entries({ '--report': reportLosses, '--adopt': adoptReplicas })) {
      if (args.includes(flag)) return command.run(args.toSpliced(args.indexOf(flag), 1), context);
    }
    return prepare(args, context).catch((error) => explain('rfs restore', error, context.terminal));
  },
};

async function prepare(args: readonly string[], context: CommandContext): Promise<number> {
  const configured = await configure({ ...RESTORE, scope: scopeOf }, args, context);
  if (typeof configured === 'number') return configured;
  const { config, switches, words } = configured;
  const [file] = words;
  const overwrites = switches.has('overwrite');
  if (switches.has('in-place') ? words.length > 0 || overwrites : words.length !== 1)
    throw new UsageError('either one file or --in-place is expected; see rfs restore --help');
  const env = await systemEnv(config, 'namenode');
  const restoring =
    file === undefined
      ? restoreInPlace(config, env)
      : restoreBackup(config, env, resolve(context.workingDirectory, file), overwrites);
  context.terminal.out(textOf(await restoring.finally(env.flush)));
  return 0;
}

function textOf({ self, lost, lastIndex, from, secret }: Restored): string {
  const others = from?.backup.nameservices.filter((state) => state !== from.state).map(({ name }) => name) ?? [];
  return [
    from === undefined ? '' : `Restored the ${describeBackup(from.backup)}\n`,
    `${self.name} is now the only member of ${from?.state.name ?? 'its group'} and has all entries up to ${lastIndex}.\n`,
    lost.length === 0 ? '' : `Removed members: ${lost.map(({ name, rpc }) => `${name} (${rpc})`).join(', ')}.\n`,
    others.length === 0
      ? ''
      : `If the other nameservices are lost too, restore the same file on one namenode of each: ${others.join(', ')}.\n` +
        'Leave alone any that still has its directories, and run "rfs federation recover" after step 2.\n',
    SECRET_LINES[secret.is](secret.path),
    NEXT_STEPS,
  ].join('');
}
