import { AssertionFailure } from '@rfs/base/assert';
import { MalformedBytes } from '@rfs/base/bytes';
import { FailureError, StartRefused } from '@rfs/base/failure';
import { listEcPolicies } from '@rfs/namenode/namespace';
import type { EditKind, EditOp } from '../../apache/edits/index.js';
import { refusal } from '../findings.js';
import type { ImportSettings } from '../settings.js';
import type { Slices } from '../slices.js';
import { tokenHandlers } from '../tokens.js';
import { Translator } from '../translator.js';
import { attributeHandlers } from './attributes.js';
import { entryHandlers } from './entries.js';
import { filesystemHandlers } from './filesystem.js';
import type { Handlers, Replay } from './replay.js';
import { snapshotHandlers } from './snapshots.js';

const HANDLERS: Handlers<EditKind> = {
  ...entryHandlers,
  ...attributeHandlers,
  ...snapshotHandlers,
  ...filesystemHandlers,
  ...tokenHandlers,
};

/** The number of ops that are read and then applied as one batch. */
const BATCH_OPS = 20_000;

/**
 * Applies the ops that follow the state in the store. Each transaction of the store has whole ops, so a later call
 * resumes where this one was interrupted. Throws StartRefused for an op that does not fit the state, or that rfs cannot
 * import.
 */
export async function replayEdits(ops: AsyncIterable<EditOp>, slices: Slices, settings: ImportSettings): Promise<void> {
  const { loader } = slices;
  let present: EditOp | undefined;
  const place = (): string => `transaction ${present?.txid} of Apache's edits (${describe(present as EditOp)})`;
  const note: Replay['note'] = (finding, path) => {
    if (settings.dryRun !== undefined) settings.dryRun.add(finding, path ?? pathIn(present as EditOp));
    else if (finding.fate === 'refused') throw refusal(place(), finding);
  };
  const translator = new Translator(note);
  translator.policies = listEcPolicies(loader.machine).map(({ policy }) => policy);
  const replay: Replay = { loader, translator, settings, note };
  function* apply(batch: readonly EditOp[]): Generator<void> {
    for (present of batch) {
      loader.advanceTo(present.txid);
      yield (HANDLERS[present.kind] as (op: EditOp, replay: Replay) => void)(present, replay);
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
