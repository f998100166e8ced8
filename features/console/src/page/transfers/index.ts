export { copyRecursively } from './copy.js';
export { downloadAsZip, downloadFile, saveBlob } from './download.js';
export { TransferPanel } from './panel.jsx';
export { cancelAllTransfers, listAsStopped, orListAsFailed } from './queue.js';
export { uploadDropped, uploadFiles } from './upload.js';
