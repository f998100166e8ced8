import { ROOT_GROUP } from '@rfs/base/ids';
import type { RfsReportScopeProto } from '@rfs/protocol/messages';
import type { Datanode } from '../blocks/index.js';
import type { FederationState, StateMachine } from '../namespace/index.js';

/** The root group has no name for datanodes, because they served it before it was named. */
export function nameserviceNameForDatanodes(federation: FederationState | undefined): string | undefined {
  return federation?.self === ROOT_GROUP ? undefined : federation?.participation.name;
}

/** host:port of the namenodes of the other nameservices. */
export function otherNameserviceAddresses(federation: FederationState | undefined): string[] {
  const others = federation?.table.nameservices.filter((_, number) => number !== federation.self) ?? [];
  return others.flatMap(({ members }) => members.map(({ rpc }) => rpc));
}

/** Which replicas the datanode must report here; undefined for all, while this group has no place in a mount table. */
export function blockReportScope(
  { federation, state }: StateMachine,
  datanode: Datanode | undefined,
): RfsReportScopeProto | undefined {
  if (federation === undefined || federation.self < 0) return undefined;
  return {
    nameservice: federation.self,
    floorStamp: federation.table.floor?.lastStamp ?? 0,
    lastStamp: state.skippedStamps[0]?.after ?? state.lastStamp,
    // Location hints are not stored, so after a restart the blocks of a running import have lost them.
    wantsAll:
      federation.participation.imports.length > 0 &&
      datanode?.storages.some(({ hasReported }) => !hasReported) === true,
  };
}
