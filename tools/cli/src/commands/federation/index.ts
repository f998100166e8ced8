import { parseCounter } from '@rfs/base/ids';
import { RfsMoveKindProto } from '@rfs/protocol/messages';
import { UsageError } from '../../options/index.js';
import { createAdminCommand } from '../dfsadmin/admin-command.js';
import { startSubtreeMove } from './move.js';
import { recoverFederation } from './recover.js';
import { removeNameservice } from './remove.js';
import { federationStatusJson, formatFederationStatus } from './status.js';

const HELP = `rfs federation status | add ADDRESS | remove NAMESERVICE | recover | move PATH NAMESERVICE | merge PATH | spread PATH | cancel ID | follow ID

In a federation, several groups of namenodes (nameservices) serve one namespace. Directories move between nameservices
online, and no block is copied.

status shows the nameservices, their load and their directories, the moves, and the controller's advice.

add adds a new group that was started with rfs.federation.root. ADDRESS is the RPC address of one of its namenodes.

remove moves all directories of a nameservice to the root group, and removes the nameservice. With --lost, it removes a
permanently lost nameservice together with its files. Without --yes, --lost only reports what would be lost.

recover makes the federation consistent after only some nameservices were restored from a backup. Without --yes, it only
lists the duplicate and missing entries.

move assigns a directory to a nameservice. Mount points below the directory do not move.

merge assigns a directory, and all mount points below it, to the nameservice that owns its parent.

spread distributes the entries of a directory across all nameservices, by the hash of their names.

cancel stops a running or queued move. Entries that have already moved stay at the destination.

follow applies a recommendation of the controller.

All subcommands except status require superuser privileges.`;

const KINDS = { move: RfsMoveKindProto.MOVE, merge: RfsMoveKindProto.MERGE, spread: RfsMoveKindProto.SPREAD };

/** `rfs federation`: shows and changes how the namespace is divided among nameservices. */
export const federationCommand = createAdminCommand({
  name: 'rfs federation',
  help: HELP,
  options: (parser) =>
    parser
      .option('wait', {
        type: 'boolean',
        default: true,
        describe: 'wait for the move to finish; --no-wait only starts it',
      })
      .option('lost', { type: 'boolean', default: false, describe: 'remove: discard the files of the nameservice' })
      .option('delete-blocks', { type: 'boolean', default: false, describe: 'remove --lost: also delete their blocks' })
      .option('yes', { type: 'boolean', default: false, describe: 'remove --lost, recover: accept the loss' }),
  parse([action, ...words], { wait, lost, yes, 'delete-blocks': deletesBlocks }) {
    const [word = '', nameservice] = words;
    if (words.length !== (action === 'status' || action === 'recover' ? 0 : action === 'move' ? 2 : 1))
      return undefined;
    switch (action) {
      case 'status':
        return async ({ namenodes }) => {
          const status = await namenodes.call('rfsFederationStatus', {});
          return [federationStatusJson(status), formatFederationStatus(status)];
        };
      case 'add':
        return async ({ namenodes }) => {
          const { name } = await namenodes.call('rfsAddNameservice', { address: word });
          return [
            { added: name },
            `${name} has joined the federation. To assign it a directory, run: rfs federation move PATH ${name}`,
          ];
        };
      case 'remove':
        if (deletesBlocks && !lost) throw new UsageError('--delete-blocks needs --lost');
        return ({ namenodes }, { terminal }) =>
          removeNameservice(namenodes, { name: word, isLost: lost, isConfirmed: yes, deletesBlocks }, terminal);
      case 'recover':
        return ({ namenodes }) => recoverFederation(namenodes, yes);
      case 'move':
      case 'merge':
      case 'spread':
        return (admin, { terminal }) => {
          const { path, calls } = admin.at(word);
          return startSubtreeMove(calls, { kind: KINDS[action], path, nameservice }, wait, terminal);
        };
      case 'cancel':
        if (parseCounter(word) === undefined)
          throw new UsageError('cancel needs the id of a move; "rfs federation status" shows them');
        return async ({ namenodes }) => {
          await namenodes.call('rfsCancelMove', { id: Number(word) });
          return [{ cancelled: Number(word) }, `Move ${word} is cancelled.`];
        };
      case 'follow':
        return async ({ namenodes }) => {
          await namenodes.call('rfsFollowAdvice', { id: word });
          return [{ followed: word }, 'Started. "rfs federation status" shows the progress.'];
        };
      default:
        return undefined;
    }
  },
});
