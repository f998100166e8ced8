// Recognizes the copies of a call that a client has sent to several namenodes at once.

export { HedgedCalls, type Proceed, receiverOf, THIS_NAMENODE } from './hedged-calls.js';
