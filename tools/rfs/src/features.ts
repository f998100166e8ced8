// The optional features of this build, one in each line (features/README.md).
export { backupFeature } from '@rfs/backup';
export { webConsoleFeature } from '@rfs/console';
export { controllerFeature } from '@rfs/controller';
export { metadataFeature } from '@rfs/metadata';
export { migrationFeature } from '@rfs/migration';
export { mirrorFeature } from '@rfs/mirror';
export { rangerFeature } from '@rfs/ranger';
export { remoteStoreFeature } from '@rfs/remote-store';
export { tieringFeature } from '@rfs/tiering';
