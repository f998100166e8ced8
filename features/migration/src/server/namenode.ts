import { promisify } from 'node:util';
import { isSecure } from '@rfs/base/config';
import { FailureError } from '@rfs/base/failure';
import type { FeatureStartContext, NamenodeFeature } from '@rfs/namenode/node';
import { failure } from '@rfs/protocol/exceptions';
import { trackCompressedReplicas } from './compressed-replicas.js';
import { keepApacheFenced } from './fence.js';
import type { ImageEndpointOptions } from './image-endpoint.js';
import { addImageTransferRoute } from './image-endpoint.js';

export const migrationNamenodeFeature: NamenodeFeature = {
  name: 'migration',
  routeAccess: { user: '/imagetransfer' },
  async open(opened) {
    await keepApacheFenced(opened);
    return {};
  },
  start: (serving) => {
    trackCompressedReplicas(serving);
    return {
      plugin: (scope) =>
        addImageTransferRoute(scope, {
          callers: serving.api.callers,
          isSecure: isSecure(serving.config),
          openImage: imagesOf(serving),
        }),
    };
  },
};

/** Makes the images for `dfsadmin -fetchImage`. Apache's formats are loaded for the first one. */
function imagesOf({ env: { log }, machine, state }: FeatureStartContext): ImageEndpointOptions['openImage'] {
  return async (user, signal) => {
    const { checkOneNameservice, createImageOfLiveStore } = await import('../export/index.js');
    const obstacle = checkOneNameservice(machine);
    if (obstacle !== undefined) return failure('IOException', `${obstacle.text} Use "rfs meta export" or "rfs backup"`);
    try {
      await promisify(state.whenDurable)();
      const image = await createImageOfLiveStore(state.location(), signal);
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
