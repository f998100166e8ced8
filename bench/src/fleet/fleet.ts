import process from 'node:process';
import { parseArgs } from 'node:util';
import { type HadoopSettings, Testbed } from '../disks/index.js';
import { parseSystemName } from '../peers/index.js';
import { markdownTable } from '../report/index.js';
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
/** The name of the tuned Apache in `--peers`. */
const TUNED = 'tuned';

/** How fast does a namenode repair, place and learn the replicas of many datanodes? bench/README.md describes the scenes. */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: `rfs,apache,${TUNED}` },
    scenes: { type: 'string', default: Object.keys(SCENES).join() },
    timeout: { type: 'string', default: '120' },
    'block-mb': { type: 'string', default: '16' },
    failover: { type: 'boolean', default: false },
    define: { type: 'string', short: 'D', multiple: true, default: [] },
  },
});
const systems = values.peers
  .split(',')
  .map(
    (text): SystemUnderTest =>
      text === TUNED ? { name: TUNED, isApache: true } : { ...parseSystemName(text), isApache: text === 'apache' },
  );
const names = values.scenes.split(',');
const defined: HadoopSettings = Object.fromEntries(values.define.map((each) => each.split(/=(.*)/)));
if (!names.every((name) => name in SCENES)) throw new Error(`--scenes must be some of ${Object.keys(SCENES)}`);
if (values.failover && systems.some(({ isApache }) => isApache)) throw new Error('--failover needs --peers rfs');
// Only a regular exit removes the testbeds.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

const lines = [['', ...systems.map(({ name }) => name), 'limit']];
for (const name of names) lines.push(...(await playOnAll(SCENES[name]!)));
process.stdout.write(markdownTable(lines));

/** Returns the scene's lines of the table. */
async function playOnAll({ play, tuning, isConcurrent }: FleetScenario): Promise<string[][]> {
  const rows = new Map<string, string[]>();
  const playOn = async (system: SystemUnderTest): Promise<void> => {
    const record: ScenarioRun['record'] = (row, figure, limit) => {
      const cells = rows.get(row) ?? [row, ...systems.map(() => '-'), limit === undefined ? '-' : format(limit)];
      rows.set(row, cells.with(1 + systems.indexOf(system), format(figure)));
      process.stderr.write(`after ${Math.round(process.uptime())} s: ${system.name}: ${row}: ${format(figure)}\n`);
    };
    const testbed = new Testbed();
    const settings = { ...(system.name === TUNED && tuning), ...defined };
    const options = {
      timeoutSeconds: Number(values.timeout),
      blockBytes: Number(values['block-mb']) * MB,
      failsOver: values.failover,
    };
    await play({ testbed, system, settings, record, ...options }).finally(testbed.close);
  };
  const players = systems.filter(({ name }) => name !== TUNED || tuning !== undefined);
  if (isConcurrent) await Promise.all(players.map(playOn));
  else for (const system of players) await playOn(system);
  return [...rows.values()];
}

function format(figure: number): string {
  if (figure === Number.POSITIVE_INFINITY) return `over ${values.timeout}`;
  return figure.toLocaleString('en', { maximumFractionDigits: figure < 2 ? 2 : Number(figure < 100) });
}
