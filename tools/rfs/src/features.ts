// The optional features of this build, one in each line (features/README.md).
export { backup } from '@rfs/backup';
export { webConsole } from '@rfs/console';
export { controller } from '@rfs/controller';
export { metadata } from '@rfs/metadata';
export { migration } from '@rfs/migration';
export { mirror } from '@rfs/mirror';
export { ranger } from '@rfs/ranger';
export { remoteStore } from '@rfs/remote-store';
export { tiering } from '@rfs/tiering';
