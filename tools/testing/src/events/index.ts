export { type ChangeEvent, type EventSourcedInode, EventSourcedNamespace } from './event-tree.js';
