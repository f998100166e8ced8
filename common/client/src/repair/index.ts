// What fsck does with the bytes of damaged files: it proves their loss, and saves the readable ones.

export { formatLostFoundPlan, type LostFoundPlan, type LostFoundRequest, rescueToLostFound } from './lost-found.js';
export { salvageDamagedFiles } from './salvage.js';
