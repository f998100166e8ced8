import { type Clock, decodeRoundStart, encodeRoundStart, ProgressSaveSchedule } from '@rfs/base/env';
import type { IntegrityHistory, IntegrityHistoryStore } from '../../consensus/integrity/index.js';

/** The longest interval at which the progress is saved. */
const SAVE_MS = 600_000;

type ParityScanProgress = IntegrityHistory['parityScan'];

interface ScanProgressDeps {
  readonly clock: Clock;
  readonly history: IntegrityHistoryStore;
  readonly scrubber: { readonly progress: IntegrityHistory['scrub'] };
  /** Its `startMs` is monotonic. Undefined on a journal node. */
  readonly parityScan: { progress: ParityScanProgress } | undefined;
}

/** Carries the progress of the scrub across restarts, and that of the parity scan also to the next leader. */
export class ScanProgress {
  private readonly deps: ScanProgressDeps;
  private readonly saves: ProgressSaveSchedule;
  private hasRun = false;

  constructor(deps: ScanProgressDeps) {
    this.deps = deps;
    this.saves = new ProgressSaveSchedule(deps.clock, SAVE_MS);
    this.adoptParityScan(deps.history.current.parityScan);
  }

  /** The progress in the form that is saved and sent. */
  get parityScan(): ParityScanProgress {
    const progress = this.deps.parityScan?.progress;
    return progress && { ...progress, startMs: encodeRoundStart(this.deps.clock, progress.startMs) };
  }

  adoptParityScan(saved: ParityScanProgress): void {
    const { parityScan, clock } = this.deps;
    if (parityScan && saved) parityScan.progress = { ...saved, startMs: decodeRoundStart(clock, saved.startMs) };
  }

  saveIfDue(): void {
    this.hasRun = true;
    if (this.saves.takeTurn()) this.save();
  }

  /** Does nothing after a refused start, which must leave the history as it was. */
  save(): void {
    if (this.hasRun) this.deps.history.update({ scrub: this.deps.scrubber.progress, parityScan: this.parityScan });
  }
}
