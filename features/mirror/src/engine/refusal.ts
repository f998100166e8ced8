/** The mirror must not go on, and trying again does not help. The message names the cause and the way out. */
export class MirrorRefused extends Error {
  override readonly name = 'MirrorRefused';
}

/** The way out of most refusals. */
export const OVERWRITE_ADVICE =
  'If the target is to equal the source, run the mirror with --once --overwrite. That keeps what the target has now in a snapshot';

/** Somebody else has changed the target. That stops a mirror, but not a promotion. */
export class ForeignWrite extends MirrorRefused {}
