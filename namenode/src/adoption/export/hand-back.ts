import { type ApacheEnv, checkImageIsNewest, locationsOf, saveImage, unfenceApache } from '@rfs/apache/storage';
import type { Config } from '@rfs/base/config';
import type { TokenSigner } from '../../clients/index.js';
import type { StoredNamespace } from '../../namespace/index.js';
import { type ImageFacts, writeImageFiles } from './image-file.js';

export interface SavedImage extends ImageFacts {
  /** One in each name directory. */
  readonly paths: readonly string[];
}

/**
 * Gives a namespace to Apache's namenode of this configuration. The log of rfs has gone on from Apache's last transaction, so
 * its index is the txid of the image. Throws StartRefused.
 * @param fenceRfs is called before Apache can start, since either would delete the other's new blocks
 */
export async function handBack(
  config: Config,
  env: ApacheEnv,
  namespace: StoredNamespace,
  signer: TokenSigner,
  fenceRfs: () => void,
): Promise<SavedImage> {
  const locations = locationsOf(config);
  const owner = { ...namespace.identity, cTime: namespace.identity.cTime ?? 0 };
  const txid = namespace.state.appliedIndex;
  await checkImageIsNewest(locations, owner, txid);
  const saved = await saveImage(locations, owner, txid, (files) => {
    const facts = writeImageFiles(files, namespace, { txid, signer });
    fenceRfs();
    return facts;
  });
  await unfenceApache(config, env);
  return saved;
}
