import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMMAND_ENTRY_KIND, CommandKind, LogCommandEncoder } from '@rfs/namenode/namespace';
import { bootstrapLogEntry, callerAddress, callSerialOf, clientIdOf } from '../model/commands.js';
import { AppliedLogHistory } from './history.js';

const CLIENT = 1;
const CALL = 7;

test('a late attempt of a call is not confused with another call that has the same id', () => {
  const history = new AppliedLogHistory();
  const header = { timeMs: 2, user: 'sim', groups: [], superuser: true, callId: CALL, clientId: clientIdOf(CLIENT) };
  const [first, second] = [callSerialOf(CALL, false), callSerialOf(CALL, true)];
  const clientMachine = callerAddress(CLIENT, first);
  const made = { path: '/d0', mode: 0o755, createParent: true };
  const data = new LogCommandEncoder().encode(CommandKind.MKDIRS, { ...header, clientMachine }, made);
  for (const [i, bytes] of [bootstrapLogEntry(), data, data].entries()) {
    history.applied(1, { index: i + 1, term: 1, kind: COMMAND_ENTRY_KIND, data: bytes }, true, undefined);
  }
  assert.equal(history.changeAnswered(CLIENT, first, 'true', 1), 2);
  assert.equal(history.knows(CLIENT, first, 2), true);
  assert.equal(history.knows(CLIENT, second, 2), false);
  assert.throws(() => history.changeAnswered(CLIENT, second, 'true', 1), /told "true" for call 7/);
});
