import process from 'node:process';
import { Testbed } from '../disks/index.js';
import { oneOf, option, parseOptions } from '../options/index.js';
import { parseSystemName } from '../peers/index.js';
import { Comparison, formatFigure } from '../report/index.js';
import { connectionStormScenario } from './connection-storm.js';
import { maxClusterSizeScenario } from './max-cluster-size.js';
import { placementScenario } from './placement.js';
import { repairWithReadersScenario, tinyBlockRepairScenario } from './real-datanodes.js';
import { decommissionScenario, rackLossScenario, thousandNodeRackLossScenario } from './repair.js';
import { namenodeRestartScenario } from './restart.js';
import { type FleetScenario, MB, type ScenarioRun, type SystemUnderTest } from './scenario.js';

const SCENES: Readonly<Record<string, FleetScenario>> = {
  tiny: tinyBlockRepairScenario,
  rack: rackLossScenario,
  decommission: decommissionScenario,
  storm: connectionStormScenario,
  restart: namenodeRestartScenario,
  thousand: thousandNodeRackLossScenario,
  size: maxClusterSizeScenario,
  placement: placementScenario,
  readers: repairWithReadersScenario,
};

/** How fast does a namenode repair, place and learn the replicas of many datanodes? docs/performance/failures.md#repair-and-many-datanodes describes the scenes. */
const options = parseOptions({
  peers: option.list(
    'apache,rfs',
    (text): SystemUnderTest => ({ ...parseSystemName(text), isApache: text === 'apache' }),
  ),
  rounds: option.number(3),
  scenes: option.list(Object.keys(SCENES).join(), oneOf(Object.keys(SCENES))),
  timeout: option.number(120),
  'block-mb': option.number(16),
  failover: option.flag(),
  define: option.settings(),
});
const { peers: systems, scenes: names, define: defined } = options;
if (options.failover && systems.some(({ isApache }) => isApache)) throw new Error('--failover needs --peers rfs');
// Only a regular exit removes the testbeds.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const comparison = new Comparison(
  '',
  systems.map(({ name }) => name),
);
for (let round = 0; round < options.rounds; round++) {
  for (const name of names) await playOnAll(SCENES[name]!);
}
process.stdout.write(comparison.toMarkdown());

async function playOnAll({ play, tuning, isConcurrent }: FleetScenario): Promise<void> {
  const playOn = async (system: SystemUnderTest): Promise<void> => {
    const record: ScenarioRun['record'] = (row, figure, limit) => {
      comparison.record(row, system.name, [figure], limit === undefined ? {} : { limit: formatFigure(limit) });
      process.stderr.write(
        `after ${Math.round(process.uptime())} s: ${system.name}: ${row}: ${formatFigure(figure)}\n`,
      );
    };
    const testbed = new Testbed();
    const settings = { ...(system.isApache && tuning), ...defined };
    const limits = {
      timeoutSeconds: options.timeout,
      blockBytes: options['block-mb'] * MB,
      failsOver: options.failover,
    };
    await play({ testbed, system, settings, record, ...limits }).finally(testbed.close);
  };
  if (isConcurrent) await Promise.all(systems.map(playOn));
  else for (const system of systems) await playOn(system);
}
