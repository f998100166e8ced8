import type { Config } from '@rfs/base/config';
import { type ReadOnlyNamespace, readMigrationTrial } from '@rfs/namenode/namespace';
import {
  type ApacheEnv,
  apacheStorageLocationsOf,
  checkMaySaveImage,
  checkNotAlreadyExported,
  checkSpaceForImage,
  checkWritable,
  saveImage,
  unfenceApache,
} from '../apache/storage/index.js';
import type { ImageWriteOptions } from './image.js';
import { type WrittenImageInfo, writeImageFiles } from './image-file.js';

export interface SavedImage extends WrittenImageInfo {
  /** One in each name directory. */
  readonly paths: readonly string[];
}

/**
 * Throws StartRefused if `handBackToApache` would overwrite newer changes, or could not reach a directory or a journal node.
 * Changes nothing.
 * @param mayRepeat an earlier export is no obstacle, unless Apache has run since
 */
export async function checkHandBackToApache(
  config: Config,
  env: ApacheEnv,
  { identity, state, tree }: ReadOnlyNamespace,
  mayRepeat: boolean,
): Promise<void> {
  const locations = apacheStorageLocationsOf(config);
  await checkWritable(locations);
  await checkMaySaveImage(locations, identity, state.appliedIndex, env);
  // Only a cutover fences the shared edits.
  const trial = readMigrationTrial(tree.store);
  if (trial === undefined) return;
  const version = { ...identity, cTime: identity.cTime ?? 0, layoutVersion: trial.layoutVersion };
  await checkNotAlreadyExported({ ...locations, version }, state.appliedIndex, env, mayRepeat);
}

/** Encodes the image of `handBackToApache` without keeping it. Throws StartRefused if it would not fit. */
export function rehearseImage(
  config: Config,
  namespace: ReadOnlyNamespace,
  options: Omit<ImageWriteOptions, 'txid'>,
): Promise<void> {
  const { sizeBytes } = writeImageFiles([], namespace, { ...options, txid: namespace.state.appliedIndex });
  return checkSpaceForImage(apacheStorageLocationsOf(config), sizeBytes);
}

/**
 * Hands the namespace back to Apache's namenode of this configuration. The rfs log continues from Apache's last
 * transaction, so its index is the image's txid. Call `checkHandBackToApache` first. Throws StartRefused.
 * @param fenceRfs is called before Apache can start, because each system would delete the other's new blocks
 */
export async function handBackToApache(
  config: Config,
  env: ApacheEnv,
  namespace: ReadOnlyNamespace,
  options: Omit<ImageWriteOptions, 'txid'>,
  fenceRfs: () => void,
): Promise<SavedImage> {
  const locations = apacheStorageLocationsOf(config);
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
