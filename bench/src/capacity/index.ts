export { type CapacityGenerator, type CapacityResult, startCapacityGenerator } from './generator.js';
