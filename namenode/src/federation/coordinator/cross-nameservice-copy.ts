import type { ExportRequestProto, WithdrawalProto } from '../../generated/federation.js';
import type { EntryPage } from '../../generated/mounts.js';
import { runTask, type Task } from '../../runtime/index.js';
import type { NameserviceSynchronizer } from './nameservice-synchronizer.js';

/** The entries that one nameservice exports and another imports. */
export interface CrossNameserviceCopyRequest extends Pick<ExportRequestProto, 'procedureId' | 'range' | 'entry'> {
  readonly source: number;
  readonly target: number;
}

/** Copies pages of entries from the source nameservice's leader to the destination's leader. */
export class CrossNameserviceCopy {
  /** The number of entries sent. An entry that changes during the copy is sent, and counted, again. */
  entryCount = 0;
  readonly request: CrossNameserviceCopyRequest;
  private readonly groups: NameserviceSynchronizer;
  private readonly running: Set<number>;
  private nextPage = 0;
  private unsent: EntryPage | undefined;

  /** `running` has the ids of the imports that must not be aborted. */
  constructor(groups: NameserviceSynchronizer, running: Set<number>, request: CrossNameserviceCopyRequest) {
    this.groups = groups;
    this.running = running;
    this.request = request;
    running.add(request.procedureId);
  }

  /**
   * Copies one page. Returns true if the destination has caught up, as of a page read in this call. May be retried
   * after any error except `UNKNOWN_SUBTREE_IMPORT_REFUSAL`.
   * @param isFrozen true if the source has prepared, so that nothing changes once the destination has caught up
   */
  *step(isFrozen: boolean, withdrawal?: WithdrawalProto): Task<boolean> {
    const { groups } = this;
    const { procedureId, range, entry, source, target } = this.request;
    const isFresh = this.unsent === undefined;
    this.unsent ??= yield* groups.request(source, 'exportPage', {
      procedureId,
      page: this.nextPage,
      range,
      entry,
      isFrozen,
      withdrawal,
    });
    const page = this.unsent;
    yield* groups.request(target, 'importPage', { procedureId, epoch: groups.federation.epoch, range, page });
    this.unsent = undefined;
    this.nextPage++;
    this.entryCount += page.entries.length;
    return isFresh && page.isCaughtUp;
  }

  /**
   * Ends the export, and aborts the import unless it was committed. If these requests are lost, the export times out,
   * and the import is aborted when its nameservice next reports it.
   */
  end(): void {
    const { groups } = this;
    const { procedureId, source, target } = this.request;
    const isCommitted = groups.federation.table.nameservices[target]?.decision?.procedureId === procedureId;
    this.running.delete(procedureId);
    runTask(groups.request(source, 'endExport', { procedureId }), () => undefined);
    if (!isCommitted) runTask(groups.request(target, 'abortImport', { procedureId }), () => undefined);
  }
}
