/** The mirror must stop, and a retry does not help. The message names the cause and the remedy. */
export class MirrorRefused extends Error {
  override readonly name = 'MirrorRefused';
}

/** The remedy that most refusal messages suggest. */
export const OVERWRITE_ADVICE =
  'To make the target equal to the source, run the mirror with --once --overwrite. The current contents of the ' +
  'target are saved in a snapshot';

/** Another writer has changed the target. That stops a mirror, but not a promotion. */
export class ForeignWriteError extends MirrorRefused {}
