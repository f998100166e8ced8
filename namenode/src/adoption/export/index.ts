// The namespace as an image of Apache HDFS: for the way back, and for `dfsadmin -fetchImage`.
export { fetchImage } from './fetch.js';
export { handBack, type SavedImage } from './hand-back.js';
export { checkOneNameservice, type Finding, findObstacles } from './obstacles.js';
