import { type Clock, pause } from '@rfs/base/env';
import { RfsMoveStateProto, type RfsFederationStatusResponseProto as Status } from '@rfs/protocol/messages';
import { adviceFinding, type DoctorFinding, errorFinding, okFinding } from '../../../contract/index.js';
import type { DfsAdminClient } from '../../dfsadmin/index.js';
import { runAdminCheck } from '../probes.js';

/**
 * The delay before the second status query. A frozen path or an outdated mount table is normal for a moment, because
 * the root group polls the other groups once per second.
 */
const SECOND_SAMPLE_DELAY_MS = 2500;
const SEE_STATUS = 'See rfs federation status.';

/** Asks the root group about the nameservices and the moves, and closes `admin`. One nameservice gives no finding. */
export function checkFederation(admin: DfsAdminClient, clock: Clock): Promise<readonly DoctorFinding[]> {
  const check = { timeoutMs: 6000, notChecked: 'The nameservices were not checked', next: SEE_STATUS };
  return runAdminCheck(admin, clock, check, async () => {
    const first = await admin.namenodes.call('rfsFederationStatus', {});
    const found = federationFindings(first, first);
    if (found.every(({ level }) => level === 'fine')) return found;
    await pause(clock, SECOND_SAMPLE_DELAY_MS);
    return federationFindings(first, await admin.namenodes.call('rfsFederationStatus', {}));
  });
}

/** The findings from two successive status queries of a federation. */
export function federationFindings(before: Status, now: Status): readonly DoctorFinding[] {
  if (now.epoch === 0) return [];
  const found = [...nameserviceFindings(before, now), ...moveFindings(now), ...now.abandoned.map(keptBlocks)];
  return found.length > 0
    ? found
    : [okFinding(`All ${now.nameservices.length} nameservices respond and have the current mount table.`)];
}

function nameserviceFindings(before: Status, { nameservices }: Status): DoctorFinding[] {
  return nameservices.flatMap(({ name, members, problem, isOutdated, epoch = 0, frozen }, number) => {
    // A restored mount table has no addresses.
    const where = members.length === 0 ? name : `${name} (${members.map(({ rpc }) => rpc).join(', ')})`;
    if (problem !== undefined) {
      return [
        errorFinding(
          `The directories of ${name} are unavailable. ${problem}`,
          isOutdated
            ? 'To see what a recovery would lose, without changing anything, run: rfs federation recover'
            : `Start the namenodes of ${where}, or check their logs. If the nameservice is lost, restore ` +
                `it, or run: rfs federation remove ${name} --lost`,
        ),
      ];
    }
    const next = `Check the logs of the leaders of ${where} and of the root group.`;
    if (epoch < before.epoch) {
      return [
        errorFinding(
          `The nameservice ${name} still has the mount table of epoch ${epoch}, not that of ${before.epoch}.`,
          next,
        ),
      ];
    }
    const earlier = before.nameservices[number];
    return frozen
      .filter((path) => earlier?.epoch === epoch && earlier.frozen.includes(path))
      .map((path) =>
        adviceFinding(
          `Requests for ${path} have been blocked for seconds by a move or a rename in ${name}.`,
          `This is normal for a large rename. If it persists: ${next}`,
        ),
      );
  });
}

function keptBlocks(name: string): DoctorFinding {
  return adviceFinding(
    `${name} was removed as lost. Its blocks still use space, and replicas of unknown blocks are not deleted.`,
    `If you will not restore its files from a backup, run: rfs federation remove ${name} --lost --delete-blocks --yes`,
  );
}

function moveFindings({ moves }: Status): DoctorFinding[] {
  return moves.flatMap(({ id, path, state, problem }) => {
    if (
      problem === undefined ||
      moves.some((later) => later.path === path && later.id > id && state === RfsMoveStateProto.FAILED)
    )
      return [];
    return state === RfsMoveStateProto.FAILED
      ? [
          adviceFinding(
            `Move ${id} of ${path} has failed: ${problem}`,
            'No data is lost. Fix the cause, and request the move again.',
          ),
        ]
      : [
          adviceFinding(
            `Move ${id} of ${path} is waiting: ${problem}`,
            `The move resumes automatically. To cancel it, run: rfs federation cancel ${id}`,
          ),
        ];
  });
}
