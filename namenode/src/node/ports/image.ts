import { failure } from '@rfs/protocol/exceptions';
import type { ConsoleOptions } from '../../endpoints/index.js';
import { settled } from '../storage/storage.js';
import type { Namenode } from './namenode.js';

/** Makes the images for `dfsadmin -fetchImage`. Apache's formats are loaded for the first one. */
export function imagesOf({ env: { log }, core: { machine, state } }: Namenode): ConsoleOptions['openImage'] {
  return async (user, signal) => {
    const { checkOneNameservice, fetchImage } = await import('../../adoption/export/index.js');
    const obstacle = checkOneNameservice(machine);
    if (obstacle !== undefined) return failure('IOException', `${obstacle.text} Use "rfs meta export" or "rfs backup"`);
    try {
      await settled((done) => state.store.whenDurable(done));
      const image = await fetchImage(state.location, signal);
      log.info('a user fetches an image', { user, txid: image.txid, bytes: image.sizeBytes });
      return image;
    } catch (error) {
      const reason = (error as Error).message;
      log.warn('no image was made for a user', { user, reason });
      return failure('IOException', `No image was made: ${reason}`);
    }
  };
}
