import { pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { systemClock } from '@rfs/base/system';
import { refusalError } from '@rfs/protocol/exceptions';
import type { Terminal } from '../../terminal/index.js';
import type { RaftGroupAdminClient } from './connection.js';

const POLL_MS = 200;
const POLLS_PER_LINE = 50;

/**
 * `rfs haadmin -verify`. Prints the result of each member, and returns 1 unless all are healthy. Throws FailureError.
 * @param name undefined for all members
 */
export async function verifyMemberIntegrity(
  admin: RaftGroupAdminClient,
  name: string | undefined,
  terminal: Terminal,
  json: boolean,
): Promise<number> {
  const members =
    name === undefined
      ? (await admin.describe()).members.map(({ member }) => member)
      : [{ name, rpc: await admin.addressOf(name) }];
  if (members.length === 0) throw refusalError('IOException', 'This node belongs to no group yet');
  const results = await Promise.all(
    members.map(async (member) => ({ name: member.name, problem: await verifyMember(admin, member, terminal) })),
  );
  if (json) terminal.out(`${JSON.stringify(results)}\n`);
  else for (const result of results) terminal.out(`${result.problem ?? `${result.name} is healthy.`}\n`);
  return results.some(({ problem }) => problem !== undefined) ? 1 : 0;
}

/** Returns the member's problem, or undefined after a scrub that has found nothing. */
async function verifyMember(
  admin: RaftGroupAdminClient,
  { name, rpc }: { name: string; rpc: string },
  terminal: Terminal,
): Promise<string | undefined> {
  const read = async () => {
    const { members, self } = await admin.group(rpc, 'describe', {});
    return members.find(({ member }) => member.id === self)?.integrity;
  };
  try {
    const before = await read();
    await admin.group(rpc, 'verify', {});
    for (let polls = 1; ; polls++) {
      await pause(systemClock, POLL_MS);
      const now = await read();
      if (now?.isScrubbing !== true)
        return (
          now?.problem ??
          (now?.verifiedMs === before?.verifiedMs
            ? `The scrub of ${name} has found damage or was interrupted. See its log.`
            : undefined)
        );
      if (polls % POLLS_PER_LINE === 0) terminal.err(`${name} is still being verified\n`);
    }
  } catch (error) {
    if (!(error instanceof FailureError) || error.failure.code === 'AccessControlException') throw error;
    return `${name} was not verified: ${error.message}`;
  }
}
