// The HTTP routes that cover the whole tree ask the nameservices of a federation for their parts.

export { checkedIdentity, Nameservices, partAskedIn } from './nameservices.js';
