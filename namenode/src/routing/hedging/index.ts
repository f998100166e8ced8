// Recognizes the copies of a call that a client has sent to several namenodes at once.

export {
  HedgedCallDeduplicator,
  receivingNamenodeId,
} from './hedged-calls.js';
