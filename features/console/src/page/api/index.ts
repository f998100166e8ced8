export { change, getJson, openEvents, warningsOf } from './console.js';
export { Refusal, textOf } from './failure.js';
export type { Federation, FederationAdvice, Move, Nameservice, NameserviceMember, Owner } from './federation.js';
export { actAs, user } from './identity.js';
export { datanodeChanges, isFederated, listen, outdated, overview, sample } from './live.js';
export { me, superuserOnly, watchMe } from './me.js';
export { connection, origin } from './namenodes.js';
export { type LoginMethods, logIn, loginMethods, logOut, needsLogin, readSession, session } from './session.js';
export type {
  Advice,
  Balance,
  Busiest,
  Cause,
  Datanode,
  Health,
  History,
  Level,
  Namenode,
  NextStep,
  NodeDetails,
  Overview,
  Problem,
  Quota,
  Rest,
  Sample,
  Sentence,
  Series,
  Setting,
  Space,
  SpaceChild,
  TimelineEvent,
  Volume,
} from './shapes.js';
export {
  encodePath,
  exists,
  type FileStatus,
  hdfs,
  hdfsUrl,
  listDirectory,
  readBytes,
  readGrowing,
  statusOf,
  writeFile,
} from './webhdfs.js';
