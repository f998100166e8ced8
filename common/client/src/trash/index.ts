export { moveToTrash, type TrashFileSystem } from './move-to-trash.js';
export { isInTrashCheckpoint, originalPathOf } from './original-path.js';
