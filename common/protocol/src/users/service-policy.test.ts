import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { UserGroupAccessList } from './access-list.js';
import { GroupMapping } from './groups.js';
import { datanodeOnlyPolicy, superuserPolicy } from './service-policy.js';

const RULE = { owner: 'rfs', supergroup: 'admins', permissionsEnabled: true };
const GROUPS = 'ann=admins;dan=storage;eve=staff';

/** The response for each user: undefined if they are accepted, otherwise the class of the refusal. */
function judged(gate: ReturnType<typeof superuserPolicy>, users: readonly string[]): (string | undefined)[] {
  return users.map((user) => {
    let outcome: string | undefined = 'nothing';
    gate.authorize({ user, realUser: undefined, authMethod: 'SIMPLE', clientAddress: '10.0.0.1' }, (refusal) => {
      outcome = refusal?.code;
    });
    return outcome;
  });
}

test('superusers are the user that runs the daemon and the members of the supergroup', () => {
  const groups = new GroupMapping(GROUPS, () => assert.fail('asked'), new VirtualClock(), 1000);
  const refused = 'AccessControlException';
  assert.deepEqual(judged(superuserPolicy(groups, RULE), ['rfs', 'ann', 'dan', 'eve']), [
    undefined,
    undefined,
    refused,
    refused,
  ]);
  assert.deepEqual(judged(superuserPolicy(groups, { ...RULE, permissionsEnabled: false }), ['eve']), [refused]);
});

test('a list allows others to run datanodes: by name, by group, or everybody', () => {
  const groups = new GroupMapping(GROUPS, () => assert.fail('asked'), new VirtualClock(), 1000);
  const outcome = (list: string) =>
    judged(datanodeOnlyPolicy(groups, RULE, new UserGroupAccessList(list), 'some.key'), ['rfs', 'ann', 'dan', 'eve']);
  const refused = 'AuthorizationException';
  assert.deepEqual(outcome(''), [undefined, undefined, refused, refused]);
  assert.deepEqual(outcome('dan,bob'), [undefined, undefined, undefined, refused]);
  assert.deepEqual(outcome(' staff,ops'), [undefined, undefined, refused, undefined]);
  assert.deepEqual(outcome('*'), [undefined, undefined, undefined, undefined]);
});

test('a user who is accepted by name does not wait for the look-up of their groups', () => {
  const groups = new GroupMapping('', () => assert.fail('asked'), new VirtualClock(), 1000);
  assert.deepEqual(
    judged(datanodeOnlyPolicy(groups, RULE, new UserGroupAccessList('dan'), 'some.key'), ['rfs', 'dan']),
    [undefined, undefined],
  );
});
