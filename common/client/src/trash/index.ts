export { moveToTrash, type TrashFileSystem } from './move-to-trash.js';
export { isInTrashCheckpoint, originalPathOf, withoutTrashTime } from './original-path.js';
