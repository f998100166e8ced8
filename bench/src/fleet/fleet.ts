import process from 'node:process';
import { parseArgs } from 'node:util';
import { type HadoopSettings, Testbed } from '../disks/index.js';
import { numberOption } from '../options/index.js';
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

/** How fast does a namenode repair, place and learn the replicas of many datanodes? bench/results/repair.md describes the scenes. */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    rounds: { type: 'string', default: '3' },
    scenes: { type: 'string', default: Object.keys(SCENES).join() },
    timeout: { type: 'string', default: '120' },
    'block-mb': { type: 'string', default: '16' },
    failover: { type: 'boolean', default: false },
    define: { type: 'string', short: 'D', multiple: true, default: [] },
  },
});
const systems = values.peers
  .split(',')
  .map((text): SystemUnderTest => ({ ...parseSystemName(text), isApache: text === 'apache' }));
const names = values.scenes.split(',');
const defined: HadoopSettings = Object.fromEntries(values.define.map((each) => each.split(/=(.*)/)));
if (!names.every((name) => name in SCENES)) throw new Error(`--scenes must be some of ${Object.keys(SCENES)}`);
if (values.failover && systems.some(({ isApache }) => isApache)) throw new Error('--failover needs --peers rfs');
// Only a regular exit removes the testbeds.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const comparison = new Comparison(
  '',
  systems.map(({ name }) => name),
);
for (let round = 0; round < numberOption(values, 'rounds'); round++) {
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
    const options = {
      timeoutSeconds: numberOption(values, 'timeout'),
      blockBytes: numberOption(values, 'block-mb') * MB,
      failsOver: values.failover,
    };
    await play({ testbed, system, settings, record, ...options }).finally(testbed.close);
  };
  if (isConcurrent) await Promise.all(systems.map(playOn));
  else for (const system of systems) await playOn(system);
}
