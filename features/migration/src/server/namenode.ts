import { isSecure } from '@rfs/base/config';
import { FailureError } from '@rfs/base/failure';
import type { NamenodeFeature, ServingNamenode } from '@rfs/namenode/node';
import { settled } from '@rfs/namenode/node';
import { failure } from '@rfs/protocol/exceptions';
import { recordCompression } from './compressed-replicas.js';
import { keepApacheFenced } from './fence.js';
import type { ImageEndpointOptions } from './image-endpoint.js';
import { addImage } from './image-endpoint.js';

export const namenode: NamenodeFeature = {
  name: 'migration',
  routeAccess: { user: '/imagetransfer' },
  async open(opened) {
    await keepApacheFenced(opened);
    return {};
  },
  start: (serving) => {
    recordCompression(serving);
    return {
      plugin: (scope) =>
        addImage(scope, {
          callers: serving.api.callers,
          isSecure: isSecure(serving.config),
          openImage: imagesOf(serving),
        }),
    };
  },
};

/** Makes the images for `dfsadmin -fetchImage`. Apache's formats are loaded for the first one. */
function imagesOf({ env: { log }, machine, state }: ServingNamenode): ImageEndpointOptions['openImage'] {
  return async (user, signal) => {
    const { checkOneNameservice, fetchImage } = await import('../export/index.js');
    const obstacle = checkOneNameservice(machine);
    if (obstacle !== undefined) return failure('IOException', `${obstacle.text} Use "rfs meta export" or "rfs backup"`);
    try {
      await settled(state.whenDurable);
      const image = await fetchImage(state.location(), signal);
      log.info('a user requested an image', { user, txid: image.txid, bytes: image.sizeBytes });
      return image;
    } catch (error) {
      if (error instanceof FailureError) return error.failure;
      const reason = (error as Error).message;
      log.warn('an image requested by a user was not created', { user, reason });
      return failure('IOException', `No image was created: ${reason}`);
    }
  };
}
