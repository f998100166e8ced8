/// <reference types="node" preserve="true" />
export type * from './api/index.js';
export { HdfsError } from './api/index.js';
export { connect } from './connect.js';
