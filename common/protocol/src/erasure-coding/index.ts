export * from './block-groups.js';
export * from './policies.js';
export * from './unit-tokens.js';
