/** The kinds of faults with their ordinary weights, grouped by what a world must have for them. */
export const FAULT_WEIGHTS = {
  anyWorld: {
    crash: 12,
    restart: 10,
    'crash leader': 6,
    'power failure of all': 3,
    'crash at a disk operation': 8,
    pause: 8,
    'pause leader': 6,
    'bad weather': 10,
    'disk stall': 6,
    'disk full': 5,
    'sync fails': 3,
    'nobody asks for a moment': 4,
    'clock jump': 4,
  },
  severalVoters: {
    // It follows messages, not the timer of the other faults.
    'crash after a promise': 0,
    isolate: 6,
    'isolate leader': 8,
    'one-way cut': 8,
    split: 5,
    'flapping link': 5,
    'leader taken for dead': 8,
    transfer: 8,
    'demote a voter': 4,
    'deal the votes': 4,
  },
  // These need one leader, or one configuration, for the whole model.
  oneNameservice: { 'disk hangs': 2, 'safe mode': 2, 'other settings': 4, 'nobody asks': 1 },
  losesDisks: { 'remove a member': 2, 'lose a disk': 3, 'flip a bit': 3 },
  damagesJournals: {
    'unreadable sector': 4,
    'damage the last write': 4,
    'truncate the journal': 3,
    'roll back the journal': 3,
  },
  fillsGaps: { 'damage all journals': 4 },
  journalMajority: { "damage the namenodes' journals": 6, "delete the namenodes' oldest segments": 4 },
  damagesRows: { 'flip a stored bit': 6, 'revive a row': 2, diverge: 3 },
  remote: { 'store away': 8, 'cut off from the store': 8, 'slow store': 8, 'uncertain commits': 10 },
  workers: { 'kill a worker': 6, 'pause a worker': 8 },
  datanodes: {
    'crash a datanode': 12,
    'restart a datanode': 8,
    'power failure of a datanode': 4,
    'pause a datanode': 6,
    'cut off a datanode': 8,
    'lose a rack': 3,
    'cut off a rack': 2,
    'empty a datanode': 4,
    'blame a good replica': 8,
  },
  losesReplicas: { "lose a datanode's disk": 6 },
  damagesReplicas: { 'damage replicas': 6 },
} as const;

export type FaultGroup = keyof typeof FAULT_WEIGHTS;
export type FaultKind = { [G in FaultGroup]: keyof (typeof FAULT_WEIGHTS)[G] }[FaultGroup];
