export * from './block-groups.js';
export * from './policies.js';
