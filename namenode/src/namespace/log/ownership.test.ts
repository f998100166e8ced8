import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { ROOT_INODE_ID } from '@rfs/base/ids';
import * as fc from 'fast-check';
import { Intent } from '../../generated/mounts.js';
import { NamespaceHarness, type TestUserName } from '../harness.fixture.js';
import { CommandKind, type CommandMessage } from '../index.js';
import { FederationState } from '../mounts/federation.js';
import { fullHashRange } from '../mounts/hash-ranges.js';
import { createEcConversionScenario } from '../ops/erasure-coding/striped.fixture.js';
import { createTestFiles, randomCommand, randomCommandMessage } from './random-commands.fixture.js';

/** The kinds that name no inode. They are listed here, because the footprints are what is being tested. */
const WITHOUT_SUBJECT: readonly (keyof typeof CommandKind)[] = [
  ...([
    'BOOTSTRAP',
    'RAISE_VERSION',
    'CONFIGURE',
    'SET_SAFE_MODE',
    'SKIP_IDS',
    'FINALIZE_TRIAL',
    'COUNT_TRIAL_TRASH',
    'UPDATE_KNOWN_STORAGES',
    'SET_POLICIES',
    'SET_SECURITY',
    'PURGE',
    'PURGE_DELETED',
    'ADD_EC_POLICIES',
    'SET_EC_POLICY_STATE',
  ] as const),
  ...(['ISSUE_TOKEN', 'RENEW_TOKEN', 'CANCEL_TOKEN', 'REVOKE_TOKENS', 'CREATE_S3_KEY', 'REVOKE_S3_KEY'] as const),
  ...(['ADD_CACHE_POOL', 'MODIFY_CACHE_POOL', 'REMOVE_CACHE_POOL'] as const),
  ...(['ADD_CACHE_DIRECTIVE', 'MODIFY_CACHE_DIRECTIVE', 'REMOVE_CACHE_DIRECTIVE'] as const),
  ...(['PREPARE', 'DECIDE', 'INSTALL_TABLE', 'IMPORT_PAGE', 'ABORT_IMPORT', 'RECOVER'] as const),
];

/** A foreign inode cannot be found by its id. These kinds succeed for an unknown id, as they do for a deleted file. */
const IGNORE_UNKNOWN_IDS: readonly CommandKind[] = [
  CommandKind.COMMIT_BLOCK_SYNCHRONIZATION,
  CommandKind.TOUCH_ACCESS_TIMES,
  CommandKind.RELEASE_LEASE,
];

/** The view of the nameservice `self`, when the second nameservice owns the whole tree. */
function federationOf(self: string, frozen: readonly string[]): FederationState {
  const nameservices = ['root', 'owner'].map((name) => ({ name, members: [] }));
  const directories = [{ id: ROOT_INODE_ID, parent: 0, name: '', ranges: [fullHashRange(1)] }];
  const command = { procedureId: 1, epoch: 1, intent: Intent.RENAME_SHARED, directories: [] };
  const part = { ...FederationState.empty(self).participation, prepared: { command, frozen: [...frozen] } };
  return new FederationState({ epoch: 1, nameservices, directories, moves: [] }, part);
}

const OWNERSHIPS = { frozen: federationOf('owner', ['/']), foreign: federationOf('third', []) };

test('every command is refused, and changes no row, if its target is frozen or belongs to another nameservice', async () => {
  await checkEveryKind(isCarriedOutOnlyByOwner);
});

test('in safe mode, no command that targets an inode changes any row', async () => {
  await checkEveryKind((harness, _kind, name, run) => {
    const setSafeMode = (on: boolean): unknown => harness.run('root', CommandKind.SET_SAFE_MODE, { on });
    const wasOn = harness.machine.state.safeMode;
    setSafeMode(true);
    const before = stateOf(harness);
    run();
    assert.equal(stateOf(harness), before, `${name} has changed the namespace in safe mode`);
    setSafeMode(wasOn);
    run();
    return stateOf(harness) !== before;
  });
});

function stateOf(harness: NamespaceHarness): string {
  return [harness.machine.state.lastStamp, ...harness.rows()].join('\n');
}

/** Gives `check` commands of each kind with a subject, until it says that one has had an effect. */
async function checkEveryKind(check: typeof isCarriedOutOnlyByOwner): Promise<void> {
  const kinds = Object.entries(CommandKind).filter(([name]) => !WITHOUT_SUBJECT.some((other) => other === name));
  const untested = new Map<CommandKind, string>(kinds.map(([name, kind]) => [kind, name]));
  function apply(
    harness: NamespaceHarness,
    user: TestUserName,
    kind: CommandKind,
    message: CommandMessage<CommandKind>,
  ): void {
    const run = (): unknown => harness.run(user, kind, message);
    const name = untested.get(kind);
    if (name === undefined) run();
    else if (check(harness, kind, name, run)) untested.delete(kind);
  }

  // Random commands of these kinds are hardly ever valid.
  const { harness, swap } = createEcConversionScenario();
  apply(harness, 'root', CommandKind.SWAP_BLOCKS, swap);
  apply(harness, 'root', CommandKind.MKDIRS, { path: '/e', mode: 0o777 });
  apply(harness, 'root', CommandKind.CREATE_ENCRYPTION_ZONE, { path: '/e', keyName: 'k', suite: 2 });
  apply(harness, 'root', CommandKind.ALLOW_SNAPSHOT, { path: '/e' });
  apply(harness, 'root', CommandKind.CREATE_SNAPSHOT, { path: '/e', name: 's' });
  apply(harness, 'root', CommandKind.DELETE_SNAPSHOT, { path: '/e', name: 's' });
  apply(harness, 'root', CommandKind.DISALLOW_SNAPSHOT, { path: '/e' });
  apply(harness, 'root', CommandKind.CONFIGURE, { ...harness.machine.limits, deleteRetentionMs: 60_000 });
  apply(harness, 'root', CommandKind.MKDIRS, { path: '/u', mode: 0o777 });
  harness.run('root', CommandKind.DELETE, { path: '/u', recursive: true });
  apply(harness, 'root', CommandKind.UNDELETE, { path: '/u' });
  const xattr = { path: '/u', namespace: 0, name: 'a' };
  harness.run('root', CommandKind.SET_XATTR, { ...xattr, value: Uint8Array.of(1), flags: 1, limit: 32 });
  apply(harness, 'root', CommandKind.REMOVE_XATTR, xattr);
  const withFiles = NamespaceHarness.made();
  createTestFiles(withFiles);
  apply(withFiles, 'root', CommandKind.CONCAT, { target: '/a/b', sources: ['/a/c'] });

  for (let seed = 1; seed < 1000 && untested.size > 0; seed++) {
    const harness = NamespaceHarness.made();
    createTestFiles(harness);
    for (const command of await fc.sample(randomCommand, { numRuns: 100, seed })) {
      apply(harness, command.user, command.kind, randomCommandMessage(harness, command));
    }
  }
  assert.deepEqual([...untested.values()], [], 'random-commands.fixture.ts makes no valid command of these kinds');
}

/** Asserts the refusals. Returns true if the same command has an effect without a federation. */
function isCarriedOutOnlyByOwner(
  harness: NamespaceHarness,
  kind: CommandKind,
  name: string,
  run: () => unknown,
): boolean {
  const state = (): string => stateOf(harness);
  const before = state();
  const [frozen, foreign] = Object.entries(OWNERSHIPS).map(([ownership, federation]) => {
    harness.machine.tree.federation = federation;
    const reply = run();
    assert.equal(state(), before, `${name} has changed a ${ownership} subject`);
    return reply;
  });
  harness.machine.tree.federation = undefined;
  run();
  if (state() === before) return false;
  assert.ok(isFailure(frozen), `${name} was not refused for a frozen subject`);
  assert.ok(isFailure(foreign) || IGNORE_UNKNOWN_IDS.includes(kind), `${name} was not refused for a foreign one`);
  return true;
}
