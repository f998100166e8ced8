import { requestFromLeader } from '@rfs/client/http';
import { waitUntilSafe } from './stop-verdict.js';
import { type Subcommand, show } from './subcommand.js';

const ROUTE = '/api/v1/datanodes';

export const decommission: Subcommand = {
  usage: '-decommission <datanode>...',
  help:
    'Re-replicates the blocks of these datanodes, and waits until the datanodes can be removed. Specify a ' +
    'datanode by host name or IP address, with or without the data port. Decommissioning continues if the ' +
    'command is interrupted.',
  arity: [1, Number.POSITIVE_INFINITY],
  async run(datanodes, { web }, terminal, json) {
    const request = { action: 'decommission', datanodes };
    const { warnings } = (await requestFromLeader(web, ROUTE, { ...request, dryRun: true })) as { warnings: string[] };
    for (const warning of warnings) terminal.err(`Warning: ${warning}\n`);
    await requestFromLeader(web, ROUTE, request);
    await waitUntilSafe(web, { datanodes, namenodes: [], permanently: true }, (text) => terminal.err(text));
    return show(terminal, json, { decommissioned: datanodes }, `Decommissioned ${datanodes.join(', ')}\n`);
  },
};

export const recommission: Subcommand = {
  usage: '-recommission <datanode>...',
  help: 'Returns datanodes to service after -decommission or maintenance.',
  arity: [1, Number.POSITIVE_INFINITY],
  async run(datanodes, { web }, terminal, json) {
    await requestFromLeader(web, ROUTE, { action: 'recommission', datanodes });
    return show(terminal, json, { recommissioned: datanodes }, `Recommissioned ${datanodes.join(', ')}\n`);
  },
};
