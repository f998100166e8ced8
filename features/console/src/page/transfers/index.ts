export { copyRecursively, downloadAsZip, downloadFile, saveBlob } from './download.js';
export { TransferPanel } from './panel.jsx';
export { uploadDropped, uploadFiles } from './upload.js';
