import { askLeader } from '@rfs/client/http';
import { waitUntilSafe } from './stop-verdict.js';
import { type Subcommand, show } from './subcommand.js';

const ROUTE = '/api/v1/datanodes';

export const decommission: Subcommand = {
  usage: '-decommission <datanode>...',
  help:
    'Copies the replicas of these datanodes to others, and waits until they may be removed. A datanode is given by its host name ' +
    'or IP address, with or without the data port. The cluster continues if the command is interrupted.',
  arity: [1, Number.POSITIVE_INFINITY],
  async run(datanodes, { web }, terminal, json) {
    const request = { action: 'decommission', datanodes };
    const { warnings } = (await askLeader(web, ROUTE, { ...request, ask: true })) as { warnings: string[] };
    for (const warning of warnings) terminal.err(`Warning: ${warning}\n`);
    await askLeader(web, ROUTE, request);
    await waitUntilSafe(web, { datanodes, namenodes: [], permanently: true }, (text) => terminal.err(text));
    return show(terminal, json, { decommissioned: datanodes }, `Decommissioned ${datanodes.join(', ')}\n`);
  },
};

export const recommission: Subcommand = {
  usage: '-recommission <datanode>...',
  help: 'Takes datanodes back into service after -decommission, or ends their maintenance.',
  arity: [1, Number.POSITIVE_INFINITY],
  async run(datanodes, { web }, terminal, json) {
    await askLeader(web, ROUTE, { action: 'recommission', datanodes });
    return show(terminal, json, { recommissioned: datanodes }, `Recommissioned ${datanodes.join(', ')}\n`);
  },
};
