import { type GroupMethod, Intent } from '@rfs/namenode/federation';
import { type CommandKind, type CommandMessage, isNotHere, NOT_HERE } from '@rfs/namenode/namespace';
import type { RouterDeps } from '@rfs/namenode/routing';
import { isChange } from '../clients/calls.js';
import type { SimMember } from '../world/types.js';

type Install = CommandMessage<typeof CommandKind.INSTALL_TABLE>;
type Prepare = CommandMessage<typeof CommandKind.PREPARE>;
type Decision = Install['table']['nameservices'][number]['decision'];

/** The `partEpoch` with which a group is asked for its answer to an earlier attempt. */
const ANY_EPOCH = 0;

/** A former owner trusts the old mount table by which a call was sent to it, and says that the path does not exist. */
export function trustOldTable({ running }: SimMember): void {
  const router = running?.server?.services.router;
  if (running === undefined || router === undefined) return;
  const { deps } = router as unknown as { deps: { serve: RouterDeps['serve'] } };
  const { serve } = deps;
  deps.serve = (method, request, context, sink) =>
    serve(method, request, context, {
      reply: (response, stateId) => sink.reply(response, stateId),
      fail: (refusal, stateId) => {
        const isMissing =
          method === 'getFileInfo' && isNotHere(refusal) && running.machine.federation?.part.prepared === undefined;
        if (isMissing) sink.reply({}, stateId);
        else sink.fail(refusal, stateId);
      },
    });
}

/** A group that has given entries away does not look into its retry cache for calls about them. */
export function forgetFormerOwners({ running }: SimMember): void {
  const router = running?.server?.services.router;
  if (router === undefined) return;
  const admit = router.admit.bind(router);
  router.admit = (method, request, context, sink, ...rest) => {
    if (context.partEpoch === ANY_EPOCH && isChange(method)) sink.fail(NOT_HERE);
    else admit(method, request, context, sink, ...rest);
  };
}

/** The source of a rename purges its entry as soon as it thaws, even if the rename was aborted. */
export function purgeOnThaw(member: SimMember): void {
  misreadDecisions(member, ({ procedureId }, { table }) => ({ procedureId, epoch: table.epoch }));
}

/** A new leader of the source does not know that its predecessor has prepared a rename, and keeps the entry. */
export function keepAfterFailover(member: SimMember): void {
  misreadDecisions(member, (_prepared, _install, decision, hasPrepared) => (hasPrepared ? decision : undefined));
}

/** While the member's group is the prepared source of a rename, `misread` gives it another decision than the table has. */
function misreadDecisions(
  { running }: SimMember,
  misread: (prepared: Prepare, install: Install, decision: Decision, hasPrepared: boolean) => Decision,
): void {
  const participant = running?.server?.services.federation.participant;
  if (running === undefined || participant === undefined) return;
  const call = participant.call.bind(participant);
  const seen = new Set<number>();
  const changed = (method: GroupMethod, request: unknown): unknown => {
    const { part, self } = running.machine.federation ?? {};
    const prepared = part?.prepared?.command;
    const install = request as Install;
    if (method === 'prepare') seen.add((request as { command: Prepare }).command.procedureId);
    if (method !== 'installTable' || prepared?.intent !== Intent.EXPORT_ENTRY) return request;
    const nameservices = install.table.nameservices.map((each, number) =>
      number === self
        ? { ...each, decision: misread(prepared, install, each.decision, seen.has(prepared.procedureId)) }
        : each,
    );
    return install.table.epoch > prepared.epoch ? { ...install, table: { ...install.table, nameservices } } : request;
  };
  participant.call = (method, request, ...rest) => call(method, changed(method, request) as never, ...rest);
}
