// What fsck does with the bytes of damaged files: it proves their loss, and saves the readable ones.

export { type Remains, type RescueRequest, remainsText, rescue } from './lost-found.js';
export { salvage } from './salvage.js';
