export {
  candidateOwnNameservices,
  defaultFsAuthority,
  internalNameservices,
  isConfiguredAuthority,
  isNameservice,
  namenodesOf,
  namenodesWithFallbacks,
  nameserviceOf,
  ownNameservice,
} from './addresses.js';
export { type NamenodeCalls, NamenodeGroup, withAbortSignal } from './group.js';
