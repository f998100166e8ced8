import { pushAll } from '@rfs/base/collections';
import { formatLossReport, type Loss, lossReport } from '@rfs/base/losses';
import type { NamenodeCalls } from '@rfs/client/namenodes';
import { RfsMismatchKindProto as Kind, type RfsMismatchProto } from '@rfs/protocol/messages';
import type { ResponseOf } from '@rfs/protocol/service';
import type { Outcome } from '../dfsadmin/admin-command.js';

type Comparison = ResponseOf<'rfsRecoverFederation'>;

const AFTERWARDS =
  'After the recovery, "rfs restore --report FILE" lists the files that have lost blocks, and names those that were moved to an ' +
  'outdated nameservice.';

/** Lists what is doubled or lost. If `isConfirmed`, the outdated nameservices then take the newest mount table. */
export async function recoverFederation(calls: NamenodeCalls, isConfirmed: boolean): Promise<Outcome> {
  const compared = await compare(calls);
  const done = isConfirmed ? await calls.call('rfsRecoverFederation', { isConfirmed }) : undefined;
  const { outdated, absent, recoveryPointMs } = done ?? compared;
  // The recovery cannot be asked for a second response. If one does not suffice, the comparison before it has the rest.
  const isWhole = done !== undefined && done.mismatches.length === done.mismatchCount;
  const { mismatches } = isWhole ? done : compared;
  const doubled = mismatches.filter(({ kind }) => kind === Kind.DOUBLED).map(({ kind: _, ...rest }) => rest);
  const report = lossReport(recoveryPointMs, mismatches.flatMap(lossOf), outdated.length === 0 ? [] : [AFTERWARDS]);
  const names = outdated.join(', ');
  const end = isConfirmed
    ? `Recovered, and in safe mode: ${names}.`
    : `Outdated: ${names}. Nothing was changed. If there is no newer directory or backup, add --yes.`;
  const lines = [
    ...doubled.map(
      ({ path, nameservice, keptPath = 'a snapshot or a deleted file' }) =>
        `doubled  ${path}: ${nameservice} gives it up, and ${keptPath} in another nameservice stays`,
    ),
    ...absent.map(
      (name) => `${name} does not answer. Start it, restore it, or give it up: rfs federation remove ${name} --lost`,
    ),
    ...(outdated.length === 0 ? ['The nameservices that answer fit together.'] : [formatLossReport(report), end]),
  ];
  return [{ ...report, outdated, absent, doubled }, lines.join('\n')];
}

/** All mismatches, from as many responses as they need. Changes nothing. */
async function compare(calls: NamenodeCalls): Promise<Comparison> {
  const mismatches: RfsMismatchProto[] = [];
  for (;;) {
    const page = await calls.call('rfsRecoverFederation', { isConfirmed: false, offset: mismatches.length });
    pushAll(mismatches, page.mismatches);
    if (mismatches.length >= page.mismatchCount) return { ...page, mismatches };
  }
}

function lossOf({ kind, nameservice, path }: RfsMismatchProto): Loss[] {
  switch (kind) {
    case Kind.DOUBLED:
      return [];
    case Kind.DROPPED:
      return [{ kind: 'lost', path, reason: `${nameservice} gives it up, and no other nameservice has it` }];
    case Kind.MISSING:
      return [
        { kind: 'lost', path, reason: `${nameservice} lacks any entries that were moved or renamed to below it` },
      ];
  }
}
