// Ranger's JSON documents, and the form to which they are reduced.

export { compileRangerPolicies, type DocumentKind, type PluginSettings } from './compile.js';
export { JsonObjectReader, RangerDocumentError } from './json.js';
