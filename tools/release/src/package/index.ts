export { checkNativeDependencies, missingAddonTool, prebuildAddons } from './addons.js';
export { clientPackageContents } from './client.js';
export { type PackageContents, packNpmTarball, SBOM_PATH, thirdPartyComponentsOf } from './pack.js';
export { programPackageContents } from './program.js';
