// The namespace as an image of Apache HDFS: for a rollback, and for `dfsadmin -fetchImage`.

export { checkHandBackToApache, handBackToApache, rehearseImage, type SavedImage } from './hand-back.js';
export { writeImage } from './image.js';
export { createImageOfLiveStore } from './live-image.js';
export { checkOneNameservice, findRollbackObstacles, type RollbackObstacle } from './obstacles.js';
