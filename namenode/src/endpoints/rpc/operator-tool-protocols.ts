import { isFailure } from '@rfs/base/failure';
import { type ProtocolTable, protocols, withAuthorization } from '@rfs/protocol/rpc';
import type { BalancerBlocksService } from '../../admin/index.js';
import type { BlockTokenIssuer, CallerResolver } from '../../clients/index.js';
import type { DatanodeService } from '../../datanodes/index.js';

const NOTHING = {};

/** The dependencies for serving the calls of tools and other servers. */
export interface OperatorToolProtocolDeps {
  readonly datanodes: DatanodeService;
  readonly blockTokens: BlockTokenIssuer;
  readonly callers: CallerResolver;
  readonly listings: Pick<BalancerBlocksService, 'getBlocks'>;
}

/**
 * Serves the protocols for tools of operators and for benchmarks: NamenodeProtocol for superusers, and
 * GetUserMappingsProtocol for all users.
 */
export function addOperatorToolProtocols(table: ProtocolTable, deps: OperatorToolProtocolDeps): void {
  const { datanodes, callers, listings } = deps;
  table.add(
    protocols.namenode,
    withAuthorization<typeof protocols.namenode.methods>(callers.superusers, {
      versionRequest: (call) => {
        const info = datanodes.versionRequest();
        if (isFailure(info)) call.fail(info);
        else call.reply({ info });
      },
      isUpgradeFinalized: (call) => call.reply({ isUpgradeFinalized: true }),
      isRollingUpgrade: (call) => call.reply({ isRollingUpgrade: false }),
      getBlocks: (call, request) => listings.getBlocks(request, call),
      // The balancer makes its own block tokens.
      getBlockKeys: (call) => call.reply({ keys: deps.blockTokens.exportKeys() }),
      getTransactionId: (call) => call.reply({ txId: datanodes.appliedIndex }),
      // Everything applied counts as a checkpoint, because a restart begins with that state.
      getMostRecentCheckpointTxId: (call) => call.reply({ txId: datanodes.appliedIndex }),
      errorReport: (call) => call.reply(NOTHING),
    }),
  );
  table.add(protocols.getUserMappings, {
    getGroupsForUser: (call, { user }) =>
      callers.resolve(
        user,
        (found) => (isFailure(found) ? call.fail(found) : call.reply({ groups: [...found.groups] })),
        call,
      ),
  });
}
