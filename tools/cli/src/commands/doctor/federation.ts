import type { Clock } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { RfsMoveStateProto, type RfsFederationStatusResponseProto as Status } from '@rfs/protocol/messages';
import { advice, type Finding, failed, fine, unknown } from '../../contract/index.js';
import type { Admin } from '../dfsadmin/index.js';

const TIMEOUT_MS = 6000;
/** A freeze or an old mount table is usual for a moment. The root group asks the others once a second. */
const SECOND_LOOK_MS = 2500;
const SEE_STATUS = 'See rfs federation status.';

/** Asks the root group about the nameservices and the moves, and closes `admin`. One nameservice gives no finding. */
export async function checkFederation(admin: Admin, clock: Clock): Promise<readonly Finding[]> {
  const timer = clock.setTimer(TIMEOUT_MS, () => admin.close());
  try {
    const first = await admin.namenodes.call('rfsFederationStatus', {});
    const found = federationFindings(first, first);
    if (found.every(({ level }) => level === 'fine')) return found;
    await new Promise<void>((resolve) => clock.setTimer(SECOND_LOOK_MS, resolve));
    return federationFindings(first, await admin.namenodes.call('rfsFederationStatus', {}));
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return [unknown(`The nameservices were not checked: ${error.message.split('\n')[0]}`, SEE_STATUS)];
  } finally {
    timer.cancel();
    admin.close();
  }
}

/** What two looks at a federation mean. */
export function federationFindings(before: Status, now: Status): readonly Finding[] {
  if (now.epoch === 0) return [];
  const found = [...nameserviceFindings(before, now), ...moveFindings(now), ...now.givenUp.map(keptBlocks)];
  return found.length > 0
    ? found
    : [fine(`All ${now.nameservices.length} nameservices answer, and have the mount table.`)];
}

function nameserviceFindings(before: Status, { nameservices }: Status): Finding[] {
  return nameservices.flatMap(({ name, members, problem, epoch = 0, frozen }, number) => {
    const where = members.map(({ rpc }) => rpc).join(', ');
    if (problem !== undefined) {
      return [
        failed(
          `The directories of ${name} cannot be used. ${problem}`,
          `Start its namenodes (${where}), or look at their logs. If it is lost, restore it, or run: rfs federation remove ${name} --lost`,
        ),
      ];
    }
    const next = `Look at the log of its leader (one of ${where}), and of the root group's.`;
    if (epoch < before.epoch) {
      return [
        failed(
          `The nameservice ${name} still has the mount table of epoch ${epoch}, not that of ${before.epoch}.`,
          next,
        ),
      ];
    }
    const earlier = before.nameservices[number];
    return frozen
      .filter((path) => earlier?.epoch === epoch && earlier.frozen.includes(path))
      .map((path) =>
        advice(
          `Calls about ${path} have waited for seconds, for a move or a rename in ${name}.`,
          `A large rename takes that long. If it stays so: ${next}`,
        ),
      );
  });
}

function keptBlocks(name: string): Finding {
  return advice(
    `${name} was given up. Its blocks still use space, and no replica of an unknown block is deleted.`,
    `If no backup shall bring its files back: rfs federation remove ${name} --lost --delete-blocks --yes`,
  );
}

function moveFindings({ moves }: Status): Finding[] {
  return moves.flatMap(({ id, path, state, problem }) => {
    if (
      problem === undefined ||
      moves.some((later) => later.path === path && later.id > id && state === RfsMoveStateProto.FAILED)
    )
      return [];
    return state === RfsMoveStateProto.FAILED
      ? [
          advice(
            `Move ${id} of ${path} has failed: ${problem}`,
            'Nothing is lost. Remove the cause, and ask for the move again.',
          ),
        ]
      : [
          advice(
            `Move ${id} of ${path} waits: ${problem}`,
            `It goes on by itself, or ends with: rfs federation cancel ${id}`,
          ),
        ];
  });
}
