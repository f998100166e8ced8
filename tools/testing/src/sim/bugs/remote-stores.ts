import type { LogIndex } from '@rfs/base/ids';
import { RowMiss } from '@rfs/base/store';
import type { RemoteStoreConnection, RemoteStoreQueryResult } from '@rfs/namenode/store';
import { failure } from '@rfs/protocol/exceptions';
import { commandExecutorOf } from '../members/internals.js';
import type { SimMember } from '../world/types.js';

/** Refuses an entry whose row could not be fetched, as if the miss were a bug in the command. */
export function refuseOnFetchMissBug({ running }: SimMember): void {
  if (running === undefined) return;
  const executor = commandExecutorOf(running.machine);
  const execute = executor.execute.bind(executor);
  executor.execute = (entry) => {
    try {
      return execute(entry);
    } catch (error) {
      if (error instanceof RowMiss) return failure('IOException', error.message);
      throw error;
    }
  };
}

/** Leaves only the checksums of the undo rows that are read. So rows of a checkpoint after the applied index are used as they are. */
export function ignoreUndoLogBug(connection: RemoteStoreConnection): RemoteStoreConnection {
  const emptied = (result: RemoteStoreQueryResult | Error): RemoteStoreQueryResult | Error => {
    if (result instanceof Error) return result;
    const ranges = result.ranges.map((rows) => ({
      ...rows,
      values: rows.values.map((value, at) => (rows.keys[at]! >= '\xff' ? value.slice(0, 8) : value)),
    }));
    return { ...result, ranges };
  };
  return {
    ...connection,
    read: (query, done) => connection.read(query, (result) => done(emptied(result))),
    readSync: (query, waitMs) => emptied(connection.readSync(query, waitMs)),
  };
}

/** Cuts the journal behind what is applied, without waiting for a checkpoint. */
export function compactBeforeCheckpointBug({ running }: SimMember): void {
  running?.server?.services.watchApplied(() => {
    running.replicator.compactBelow(running.replicator.appliedIndex as LogIndex);
  });
}
