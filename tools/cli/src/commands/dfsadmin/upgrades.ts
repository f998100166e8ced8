import { RollingUpgradeActionProto as Action } from '@rfs/protocol/messages';
import { UsageError } from '../../options/index.js';
import { type DfsAdminSubcommand, printJsonOrText } from './subcommand.js';

const ACTIONS: Readonly<Record<string, Action>> = {
  QUERY: Action.QUERY,
  PREPARE: Action.START,
  FINALIZE: Action.FINALIZE,
};

export const rollingUpgradeSubcommand: DfsAdminSubcommand = {
  usage: '-rollingUpgrade [<query|prepare|finalize>]',
  help: 'No preparation or finalization is needed: install the newer version on one node at a time.',
  arity: [0, 1],
  async run([word = ''], { namenodes }, terminal, json) {
    const name = word.toUpperCase() || 'QUERY';
    const action = ACTIONS[name];
    if (action === undefined) throw new UsageError(`Failed to convert "${word}" to RollingUpgradeAction`);
    if (!json) terminal.out(`${name} rolling upgrade ...\n`);
    const { rollingUpgradeInfo: info } = await namenodes.call('rollingUpgrade', { action });
    if (info === undefined) {
      const text = 'There is no rolling upgrade in progress or rolling upgrade has already been finalized.\n';
      return printJsonOrText(terminal, json, { started: false }, text);
    }
    const finalized = (info.finalizeTime ?? 0) > 0;
    const proceed = info.createdRollbackImages
      ? 'Proceed with rolling upgrade:\n'
      : 'Preparing for upgrade. Data is being saved for rollback.\n';
    return printJsonOrText(
      terminal,
      json,
      { started: true, finalized },
      finalized ? 'Rolling upgrade is finalized.\n' : proceed,
    );
  },
};
