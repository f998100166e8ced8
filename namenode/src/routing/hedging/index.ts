// Recognizes the copies of a call that a client has sent to several namenodes at once.

export {
  type ExecuteOrForwardCall,
  HedgedCallDeduplicator,
  LOCAL_RECEIVING_NAMENODE_ID,
  receivingNamenodeId,
} from './hedged-calls.js';
