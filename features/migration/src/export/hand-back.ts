import type { Config } from '@rfs/base/config';
import { type StoredNamespace, trialOf } from '@rfs/namenode/namespace';
import {
  type ApacheEnv,
  checkMaySave,
  checkNotHandedBack,
  locationsOf,
  saveImage,
  unfenceApache,
} from '../apache/storage/index.js';
import type { ImageOptions } from './image.js';
import { type ImageFacts, writeImageFiles } from './image-file.js';

export interface SavedImage extends ImageFacts {
  /** One in each name directory. */
  readonly paths: readonly string[];
}

/**
 * Throws StartRefused if `handBack` would overwrite newer changes, or could not reach a journal node. Changes nothing.
 * @param mayRepeat an earlier export is no obstacle, unless Apache has run since
 */
export async function checkHandBack(
  config: Config,
  env: ApacheEnv,
  { identity, state, tree }: StoredNamespace,
  mayRepeat: boolean,
): Promise<void> {
  const locations = locationsOf(config);
  await checkMaySave(locations, identity, state.appliedIndex, env);
  // Only a cutover fences the shared edits.
  const trial = trialOf(tree.store);
  if (trial === undefined) return;
  const version = { ...identity, cTime: identity.cTime ?? 0, layoutVersion: trial.layoutVersion };
  await checkNotHandedBack({ ...locations, version }, state.appliedIndex, env, mayRepeat);
}

/**
 * Hands the namespace back to Apache's namenode of this configuration. The rfs log continues from Apache's last
 * transaction, so its index is the image's txid. Call `checkHandBack` first. Throws StartRefused.
 * @param fenceRfs is called before Apache can start, because each system would delete the other's new blocks
 */
export async function handBack(
  config: Config,
  env: ApacheEnv,
  namespace: StoredNamespace,
  options: Omit<ImageOptions, 'txid'>,
  fenceRfs: () => void,
): Promise<SavedImage> {
  const locations = locationsOf(config);
  const owner = { ...namespace.identity, cTime: namespace.identity.cTime ?? 0, layoutVersion: options.layout };
  const txid = namespace.state.appliedIndex;
  const saved = await saveImage(locations, owner, txid, (files) => {
    const facts = writeImageFiles(files, namespace, { ...options, txid });
    fenceRfs();
    return facts;
  });
  await unfenceApache(config, env);
  return saved;
}
