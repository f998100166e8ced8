import type { SimMember } from '../world/types.js';

const RACK_FAULTS = {
  datanodes: 7,
  voters: 1,
  journalNodes: 0,
  losesDisks: false,
  thinkMs: 600,
  faultMs: 5000,
  snapshots: true,
  focus: ['lose a rack'],
};

/** The bugs that the checks of rack safety must find, with replicated blocks and with block groups. */
export const RACK_BUGS = [false, true].flatMap((groups) => {
  const [what, options] = groups
    ? ['block groups', { ...RACK_FAULTS, groups, racks: 4 }]
    : ['blocks', { ...RACK_FAULTS, racks: 2 }];
  return [
    {
      name: `racks: surplus replicas of ${what} are deleted on any rack`,
      events: 60_000,
      options,
      bugHooks: { inside: ignoreRacks },
    },
    { name: `racks: ${what} stay on too few racks`, events: 30_000, options, bugHooks: { inside: neverSpread } },
  ];
});

/** Takes all datanodes to be on one rack. */
function ignoreRacks({ running }: SimMember): void {
  running?.server?.blocks.topology.setTable(new Map());
}

/** Takes every block with enough replicas to be well distributed. */
function neverSpread({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) blocks.placement.missingRacks = () => 0;
}
