import { AssertionFailure } from '@rfs/base/assert';
import { MalformedBytes } from '@rfs/base/bytes';
import { FailureError, StartRefused } from '@rfs/base/failure';
import { listEcPolicies } from '@rfs/namenode/namespace';
import type { EditOp, EditOpKind } from '../../apache/edits/index.js';
import { importRefusedError } from '../findings.js';
import type { ImportSettings } from '../settings.js';
import { tokenOpHandlers } from '../tokens.js';
import type { ImportTransactionBatcher } from '../transaction-batcher.js';
import { ApacheValueTranslator } from '../translator.js';
import { attributeOpHandlers } from './attributes.js';
import { fileAndDirectoryOpHandlers } from './entries.js';
import { globalStateOpHandlers } from './filesystem.js';
import type { EditOpHandlers, EditReplayContext } from './replay.js';
import { snapshotOpHandlers } from './snapshots.js';

const HANDLERS: EditOpHandlers<EditOpKind> = {
  ...fileAndDirectoryOpHandlers,
  ...attributeOpHandlers,
  ...snapshotOpHandlers,
  ...globalStateOpHandlers,
  ...tokenOpHandlers,
};

/** The number of ops that are read and then applied as one batch. */
const BATCH_OPS = 20_000;

/**
 * Applies the ops that follow the state in the store. Each transaction of the store has whole ops, so a later call
 * resumes where this one was interrupted. Throws StartRefused for an op that does not fit the state, or that rfs cannot
 * import.
 */
export async function replayEdits(
  ops: AsyncIterable<EditOp>,
  slices: ImportTransactionBatcher,
  settings: ImportSettings,
): Promise<void> {
  const { loader } = slices;
  let present: EditOp | undefined;
  const place = (): string => `transaction ${present?.txid} of Apache's edits (${describe(present as EditOp)})`;
  const note: EditReplayContext['note'] = (finding, path) => {
    if (settings.dryRun !== undefined) settings.dryRun.add(finding, path ?? pathIn(present as EditOp));
    else if (finding.fate === 'refused') throw importRefusedError(place(), finding);
  };
  const translator = new ApacheValueTranslator(note);
  translator.policies = listEcPolicies(loader.machine).map(({ policy }) => policy);
  const replay: EditReplayContext = { loader, translator, settings, note };
  function* apply(batch: readonly EditOp[]): Generator<void> {
    for (present of batch) {
      loader.advanceTo(present.txid);
      yield (HANDLERS[present.kind] as (op: EditOp, replay: EditReplayContext) => void)(present, replay);
      yield* loader.purge();
    }
  }
  let batch: EditOp[] = [];
  let done = 0;
  const flush = async (): Promise<void> => {
    await slices.run(apply(batch)).catch((error: unknown) => {
      if (![MalformedBytes, AssertionFailure, FailureError].some((kind) => error instanceof kind)) throw error;
      const text = `${place()} is inconsistent with the preceding state: ${(error as Error).message}. Nothing was deleted`;
      throw new StartRefused(`${text}. Let Apache write a new image: hdfs dfsadmin -saveNamespace`, { cause: error });
    });
    done += batch.length;
    batch = [];
    if (done > 0) settings.report({ phase: 'edits', done });
  };
  for await (const op of ops) if (batch.push(op) === BATCH_OPS) await flush();
  await flush();
}

/** The path that an op leaves changed. */
function pathIn(op: EditOp): string | undefined {
  if ('destination' in op) return op.destination;
  return 'path' in op ? op.path : undefined;
}

function describe(op: EditOp): string {
  return 'path' in op ? `${op.kind} ${op.path}` : op.kind;
}
