import { useState } from 'preact/hooks';
import { type DatanodeStatus, datanodeChangeCounter, getJson } from '../api/index.js';
import { CopyableCommand, formatCountWithNoun, useRefreshTick, useRequest } from '../shared/index.js';
import { SelectedDatanodeActions } from './actions.jsx';
import { BalancerSection } from './balancer-section.jsx';
import { datanodeHealthOf } from './health.js';
import { RackMap } from './rack-map.jsx';
import { DatanodeTable } from './table.jsx';

const READ_EVERY_MS = 5000;
/** The minimum number of datanodes for which the rack map is shown. */
const MAP_FROM = 8;
const ADMIN_STATES = ['decommissioning', 'decommissioned', 'entering-maintenance', 'in-maintenance'] as const;

/** The datanodes page: usage, load, health and admin actions. */
export function DatanodesPage() {
  const [refreshCount, setRefreshCount] = useState(0);
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  const [filter, setFilter] = useState('');
  const ticks = useRefreshTick(READ_EVERY_MS);
  const { value, failure } = useRequest(
    () => getJson<{ atMs: number; datanodes: readonly DatanodeStatus[] }>('/datanodes'),
    ['', ticks, refreshCount, datanodeChangeCounter.value],
  );
  if (value === undefined) return <p class={failure === undefined ? 'empty' : 'failure page-failure'}>{failure}</p>;
  const all = value.datanodes;
  const wanted = filter.trim().toLowerCase();
  const shown = all.filter(({ name, hostName, rack, state, admin }) =>
    [name, hostName, rack, state, admin].some((text) => text.toLowerCase().includes(wanted)),
  );
  const acted = () => {
    setChosen(new Set());
    setRefreshCount(refreshCount + 1);
  };
  return (
    <div class="page">
      <header class="page-title">
        <h1>Datanodes</h1>
        <p class="muted">{summaryOf(all)}</p>
      </header>
      {all.length === 0 ? (
        <FirstOne />
      ) : (
        <>
          {all.length >= MAP_FROM && <RackMap nodes={all} nowMs={value.atMs} find={setFilter} />}
          <div class="toolbar">
            <input
              type="search"
              placeholder="Filter by name, rack or state"
              aria-label="Filter by name, rack or state"
              value={filter}
              onInput={(event) => setFilter(event.currentTarget.value)}
            />
            <SelectedDatanodeActions nodes={all.filter(({ name }) => chosen.has(name))} done={acted} />
          </div>
          <DatanodeTable nodes={shown} nowMs={value.atMs} chosen={chosen} choose={setChosen} />
          <BalancerSection />
        </>
      )}
    </div>
  );
}

function FirstOne() {
  return (
    <section class="first-one" aria-labelledby="first-title">
      <h2 id="first-title">Start the first datanode</h2>
      <p>Datanodes store the blocks of files. On each storage machine, run</p>
      <CopyableCommand text="HADOOP_CONF_DIR=/etc/rfs rfs datanode" />
      <p>
        with this cluster's core-site.xml and hdfs-site.xml in that directory. The datanode appears here within seconds.
      </p>
    </section>
  );
}

function summaryOf(nodes: readonly DatanodeStatus[]): string {
  const count = (health: string) => nodes.filter((node) => datanodeHealthOf(node) === health).length;
  const others = [
    [count('dead'), 'dead'],
    [count('slow'), 'unhealthy'],
    ...ADMIN_STATES.map(
      (state) => [nodes.filter(({ admin }) => admin === state).length, state.replace('-', ' ')] as const,
    ),
  ] as const;
  const labels = others.filter(([number]) => number > 0).map(([number, text]) => `${number} ${text}`);
  return nodes.length === 0 ? 'none registered' : [formatCountWithNoun(nodes.length, 'datanode'), ...labels].join(', ');
}
