// The namespace as an image of Apache HDFS: for a rollback, and for `dfsadmin -fetchImage`.
export { fetchImage } from './fetch.js';
export { checkHandBack, handBack, type SavedImage } from './hand-back.js';
export { writeImage } from './image.js';
export { checkOneNameservice, findObstacles, type Obstacle } from './obstacles.js';
