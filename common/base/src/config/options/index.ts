// What the pure core may import of the configuration. None of it reads a file or the environment.
export { type Config, loadConfig } from '../config.js';
export { blockManagerOptions } from './block-manager.js';
