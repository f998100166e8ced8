import { pause } from '@rfs/base/env';
import { systemClock } from '@rfs/base/system';
import { SafeModeActionProto as Action } from '@rfs/protocol/messages';
import { DfsAdminArgumentError, type DfsAdminSubcommand, printJsonOrText } from './subcommand.js';

/** The polling interval of `wait`. HDFS uses 5 s, which is longer than most rfs startups. */
const WAIT_MS = 200;

const STAYS_ON =
  'Datanodes have blocks that are newer than the namespace. Restart the namenode with the correct name ' +
  'directory, or discard the blocks with -safemode forceExit.\n';

const ACTIONS: Readonly<Record<string, Action>> = {
  enter: Action.SAFEMODE_ENTER,
  leave: Action.SAFEMODE_LEAVE,
  get: Action.SAFEMODE_GET,
  wait: Action.SAFEMODE_GET,
  forceexit: Action.SAFEMODE_FORCE_EXIT,
};

export const safemodeSubcommand: DfsAdminSubcommand = {
  usage: '-safemode enter | leave | get | wait | forceExit',
  help: 'Enters or leaves safe mode, shows its state, or waits until it ends. forceExit also discards blocks that are newer than the namespace.',
  arity: [1, 1],
  async run([given = ''], { namenodes }, terminal, json) {
    const word = given.toLowerCase();
    const action = ACTIONS[word];
    if (action === undefined) throw new DfsAdminArgumentError();
    const callSetSafeMode = async (checked: boolean): Promise<boolean> =>
      (await namenodes.call('setSafeMode', { action, checked })).result;
    let on = await callSetSafeMode(false);
    while (on && word === 'wait') {
      await pause(systemClock, WAIT_MS);
      on = await callSetSafeMode(false);
    }
    if (on && word === 'leave') terminal.err(STAYS_ON);
    return printJsonOrText(terminal, json, { safeMode: on }, `Safe mode is ${on ? 'ON' : 'OFF'}\n`);
  },
};
