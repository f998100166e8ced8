import type { ExportRequestProto, WithdrawalProto } from '../../generated/federation.js';
import type { EntryPage } from '../../generated/mounts.js';
import { run, type Task } from '../../runtime/index.js';
import type { Groups } from './groups.js';

/** The entries that one group exports and another imports. */
export interface CopyOrder extends Pick<ExportRequestProto, 'procedureId' | 'range' | 'entry'> {
  readonly source: number;
  readonly target: number;
}

/** Carries pages from the leader of one group to that of another. */
export class Copy {
  /** The entries that were sent. One that changes is sent again. */
  entryCount = 0;
  readonly order: CopyOrder;
  private readonly groups: Groups;
  private readonly running: Set<number>;
  private nextPage = 0;
  private unsent: EntryPage | undefined;

  /** `running` has the ids of the imports that must not be aborted. */
  constructor(groups: Groups, running: Set<number>, order: CopyOrder) {
    this.groups = groups;
    this.running = running;
    this.order = order;
    running.add(order.procedureId);
  }

  /**
   * Copies one page, and returns true if the target has caught up with a page that was read now. After a refusal it can be
   * called again, except after `COPY_LOST`.
   * @param isFrozen the source has prepared, so after it has caught up nothing changes any more
   */
  *step(isFrozen: boolean, withdrawal?: WithdrawalProto): Task<boolean> {
    const { groups } = this;
    const { procedureId, range, entry, source, target } = this.order;
    const isFresh = this.unsent === undefined;
    this.unsent ??= yield* groups.ask(source, 'exportPage', {
      procedureId,
      page: this.nextPage,
      range,
      entry,
      isFrozen,
      withdrawal,
    });
    const page = this.unsent;
    yield* groups.ask(target, 'importPage', { procedureId, epoch: groups.federation.epoch, range, page });
    this.unsent = undefined;
    this.nextPage++;
    this.entryCount += page.entries.length;
    return isFresh && page.isCaughtUp;
  }

  /** If these calls are lost, the export ends after a time, and the import when its group next reports it. */
  end(): void {
    const { groups } = this;
    const { procedureId, source, target } = this.order;
    const isCommitted = groups.federation.table.nameservices[target]?.decision?.procedureId === procedureId;
    this.running.delete(procedureId);
    run(groups.ask(source, 'endExport', { procedureId }), () => undefined);
    if (!isCommitted) run(groups.ask(target, 'abortImport', { procedureId }), () => undefined);
  }
}
