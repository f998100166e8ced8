import { findNamedDatanodes } from '../blocks/index.js';
import { type CallDeclarations, checkAllLossesKnown, type FsckRepairDeps } from '../clients/index.js';
import { CommandKind, checkSuperuser, MAX_STORAGES_PER_COMMAND } from '../namespace/index.js';
import { CommandReplySink, type Proposer } from '../runtime/index.js';

interface LostStorageDeps extends FsckRepairDeps {
  readonly proposer: Proposer;
  readonly wakeBlocks: () => void;
}

/** The calls about storages that fsck waits for. HDFS has no equivalent. */
export const lostStorageCalls = {
  // A nameservice that was added while a datanode was down does not know that datanode, but the root group does.
  rfsCheckStorageReports: {
    route: 'LEADER',
    target: 'ROOT',
    audit: 'NONE',
    handler: (deps, _request, _context, _caller, sink) => {
      const refusal = checkAllLossesKnown(deps);
      if (refusal === undefined) sink.reply({});
      else sink.fail(refusal);
    },
  },
  // A storage that returns is recorded again, so a declaration does not cover a later outage.
  rfsDeclareLost: {
    route: 'CHANGE',
    target: 'ALL',
    audit: { command: 'declareLost', source: ({ name }) => name },
    handler: ({ blocks, knownStorages, proposer, wakeBlocks }, { name }, context, caller, sink) => {
      const denied = checkSuperuser(caller, 'declareLost');
      if (denied !== undefined) {
        sink.fail(denied);
        return;
      }
      const isUnavailable = (storageId: string): boolean => blocks.evidence.stateOf(storageId) === 'unavailable';
      const all = knownStorages.all();
      const named = new Set(findNamedDatanodes(name, all, (row) => row));
      const lost = all
        .filter((row) => isUnavailable(row.storageId) && (row.storageId === name || named.has(row)))
        .slice(0, MAX_STORAGES_PER_COMMAND);
      const storageIds = lost.map(({ storageId }) => storageId);
      const respond = () => {
        // Otherwise the replicas of a datanode that does not respond would count until its heartbeat expires.
        for (const { datanodeUuid } of lost) {
          const datanode = blocks.datanodes.get(datanodeUuid);
          if (datanode?.storages.every(({ id }) => isUnavailable(id))) blocks.expel(datanode);
        }
        wakeBlocks();
        return { storageIds };
      };
      const command = { added: [], removedIds: storageIds };
      proposer.propose(
        CommandKind.UPDATE_KNOWN_STORAGES,
        command,
        caller,
        context,
        new CommandReplySink(sink, respond),
      );
    },
  },
} satisfies CallDeclarations<LostStorageDeps>;
