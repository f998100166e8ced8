export { missingAddonTool, prebuildAddons } from './addons.js';
export { clientContents } from './client.js';
export { type Contents, componentsOf, pack, SBOM } from './pack.js';
export { programContents } from './program.js';
