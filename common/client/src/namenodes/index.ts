export {
  candidateOwnNameservices,
  defaultFsAuthority,
  internalNameservices,
  isConfiguredAuthority,
  isNameservice,
  namenodesOf,
  namenodesWithFallbacks,
  ownNameservice,
} from './addresses.js';
export { type NamenodeCalls, NamenodeGroup, withAbortSignal } from './group.js';
