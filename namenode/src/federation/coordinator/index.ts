export { Coordinator, type CoordinatorDeps } from './coordinator.js';
