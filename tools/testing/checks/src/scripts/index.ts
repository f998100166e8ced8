// Checks of the scripts that run too rarely to notice a renaming themselves.
export { findStaleScriptNames } from './stale-names.js';
