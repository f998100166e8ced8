import { pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import type { NamenodeCalls } from '@rfs/client/namenodes';
import { causesFailover } from '@rfs/protocol/exceptions';
import { SafeModeActionProto as Action } from '@rfs/protocol/messages';
import { forEachNamenode } from './every-namenode.js';
import { DfsAdminArgumentError, type DfsAdminSubcommand, printJsonOrText } from './subcommand.js';

/** The polling interval of `wait`. HDFS uses 5 s, which is longer than most rfs startups. */
const WAIT_MS = 200;

const STAYS_ON =
  'Datanodes have blocks that are newer than the namespace. Restart the namenode with the correct name ' +
  'directory, or discard the blocks with -safemode forceExit.\n';

const ACTIONS: ReadonlyMap<string, Action> = new Map([
  ['enter', Action.SAFEMODE_ENTER],
  ['leave', Action.SAFEMODE_LEAVE],
  ['get', Action.SAFEMODE_GET],
  ['wait', Action.SAFEMODE_GET],
  ['forceexit', Action.SAFEMODE_FORCE_EXIT],
]);

export const safemodeSubcommand: DfsAdminSubcommand = {
  usage: '-safemode enter | leave | get | wait | forceExit',
  help: 'Enters or leaves safe mode, shows its state, or waits until it ends. forceExit also discards blocks that are newer than the namespace.',
  arity: [1, 1],
  async run([given = ''], admin, terminal, json) {
    const word = given.toLowerCase();
    const action = ACTIONS.get(word);
    if (action === undefined) throw new DfsAdminArgumentError();
    const isOnAfterCall = async (calls: NamenodeCalls): Promise<boolean> => {
      for (;;) {
        const { result: on } = await calls.call('setSafeMode', { action, checked: false });
        if (on && word === 'leave') terminal.err(STAYS_ON);
        if (!on || word !== 'wait') return on;
        await pause(systemClock, WAIT_MS);
      }
    };
    if (json) return printJsonOrText(terminal, json, { safeMode: await isOnAfterCall(admin.namenodes) }, '');
    // Unlike a call to one member, this also waits for the first election.
    if (word === 'wait') await isOnAfterCall(admin.namenodes);
    return forEachNamenode(admin, async ({ calls }, name) => {
      try {
        const on = await isOnAfterCall(calls);
        terminal.out(`Safe mode is ${on ? 'ON' : 'OFF'}${name === undefined ? '' : ` in ${name}`}\n`);
        return undefined;
      } catch (error) {
        if (error instanceof FailureError && causesFailover(error.failure.code)) return error;
        throw error;
      }
    });
  },
};
