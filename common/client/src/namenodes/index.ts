export {
  internalNameservices,
  isConfigured,
  isNameservice,
  namenodesFrom,
  namenodesOf,
  ownAuthority,
  ownNameservice,
  possibleNameservices,
} from './addresses.js';
export { type NamenodeCalls, NamenodeGroup, withSignal } from './group.js';
