// Ranger's JSON documents, and the form to which they are reduced.
export { JsonObject, PolicyError } from './json.js';
export { type DocumentKind, type PluginSettings, reducePolicies } from './reduce.js';
