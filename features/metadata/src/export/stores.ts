import { type Failure, isFailure } from '@rfs/base/failure';
import { ROOT_GROUP } from '@rfs/base/ids';
import type { StoreReader } from '@rfs/base/store';
import { nameserviceScopeOf, openReadOnlyNamespace } from '@rfs/namenode/namespace';
import { mergePartialExports } from './formats/merge.js';
import { type ExportedState, ExportJob, type ExportRequest, footerMetadataOfExport, WRITERS_BY_FORMAT } from './job.js';

/**
 * Exports in the thread of the caller, from stores that nobody changes. The table must need no reports of datanodes.
 * @param stores one for each nameservice that is not removed, in the order of their numbers, and all with the same
 * epoch
 * @param state the namespace state that is recorded in a merged table
 */
export function exportFromStores(
  stores: readonly StoreReader[],
  request: ExportRequest,
  state: Omit<ExportedState, 'isRepeatable'>,
): AsyncIterable<Uint8Array> | Failure {
  const root = stores[ROOT_GROUP] as StoreReader;
  const federation = openReadOnlyNamespace(root)?.tree.federation;
  if (federation === undefined) {
    const job = ExportJob.begin(root, request);
    return isFailure(job) ? job : piecesOf(job);
  }
  const { owners, fingerprint } = nameserviceScopeOf(federation, request.path);
  const part = { ...request, fingerprint, columns: request.columns && ['path', ...request.columns] };
  const begun = owners.map((owner) => ExportJob.begin(stores[federation.numbers.indexOf(owner)] as StoreReader, part));
  const refusal = begun.find(isFailure);
  if (refusal !== undefined) return refusal;
  const parts = (begun as ExportJob[]).map(piecesOf);
  return mergePartialExports(
    parts,
    request.columns,
    (columns) => new WRITERS_BY_FORMAT[request.format](columns),
    footerMetadataOfExport(request, state),
  );
}

async function* piecesOf(job: ExportJob): AsyncGenerator<Uint8Array, void> {
  while (job.read()) yield job.take(undefined);
  yield job.end();
}
