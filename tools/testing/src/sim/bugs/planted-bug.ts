import type { SimOptions } from '../options.js';
import type { BugHooks } from '../world/types.js';
import type { WorldTest } from './needs.js';

/** An expression in a module's build output, and the one that takes its place. */
export interface SourcePatch {
  /** The path from the root of the repository. */
  readonly module: string;
  /** The text directly before the expression, if that is needed to make it unique. */
  readonly after?: string;
  readonly right: string;
  readonly wrong: string;
}

/** A bug that ordinary seeds must find. It is planted from outside, so the product has no switches for it. */
export interface PlantedBug {
  readonly name: string;
  /** The parts without which its code does not run. Datanodes are modelled unless this says otherwise. */
  readonly variant?: Pick<
    SimOptions,
    'real' | 'starts' | 'nameservices' | 'groups' | 'ring' | 'remote' | 'policies' | 'upgrades' | 'backups'
  >;
  /** A search skips the seeds whose world fails one of these. They change no world. */
  readonly needs: readonly WorldTest[];
  /** If set, only these checks count as finding it. */
  readonly checks?: readonly string[];
  /** It is planted between the parts of the product, or in its modules while they are loaded. */
  readonly bugHooks?: BugHooks;
  readonly patches?: readonly SourcePatch[];
}
