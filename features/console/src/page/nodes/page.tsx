import type { ComponentChildren } from 'preact';
import { type DatanodeStatus, getJson, liveOverview, type NamenodeStatus, type NodeDetails } from '../api/index.js';
import { NodeCharts } from '../charts/index.js';
import { datanodeHealthOf, formatDatanodeState, usedSpaceRatio } from '../datanodes/index.js';
import {
  CapacityBreakdown,
  currentRoute,
  formatBytes,
  formatCount,
  formatCountWithNoun,
  formatDateTime,
  formatDuration,
  formatMemberRole,
  isUnhealthy,
  UsageBar,
  useRefreshTick,
  useRequest,
} from '../shared/index.js';
import { RecentEvents } from '../timeline/index.js';
import { SupportBundleButton } from './support-bundle.jsx';

const READ_EVERY_MS = 5000;

/** Everything about one namenode, journal node or datanode. */
export function NodePage() {
  const name = decodeURIComponent(currentRoute.value.split('/')[2] ?? '');
  const ticks = useRefreshTick(READ_EVERY_MS);
  const member = liveOverview.value?.namenodes.find((each) => each.name === name);
  const own = useRequest(() => getJson<NodeDetails>(`/node?${new URLSearchParams({ name })}`), [name, ticks]);
  const { value: listed } = useRequest(
    () =>
      getJson<{ atMs: number; datanodes: readonly DatanodeStatus[] }>(`/datanodes?${new URLSearchParams({ name })}`),
    [name, ticks],
  );
  const datanode = listed?.datanodes.find((each) => each.name === name);
  const details = own.value;
  const failure = own.failure ?? details?.failure;
  return (
    <div class="page readable node">
      <header class="page-title">
        <h1>{name}</h1>
        {member && <p class="muted">{member.role === 'journal' ? 'Journal node' : 'Namenode'}</p>}
        {datanode && <p class="muted">Datanode on {datanode.hostName}</p>}
        <SupportBundleButton node={name} />
      </header>
      {failure && <p class="failure">{failure}</p>}
      <dl class="node-facts">
        {member && <MemberFacts member={member} term={details?.term ?? null} />}
        {listed && datanode && <DatanodeFacts node={datanode} nowMs={listed.atMs} />}
        {details && <ProcessFacts details={details} />}
      </dl>
      {datanode && datanode.state !== 'dead' && <Disks node={datanode} disks={details?.disks ?? []} />}
      {(datanode || member?.role === 'namenode') && <NodeCharts name={name} />}
      <RecentEvents node={name} limit={20} />
    </div>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children ?? '–'}</dd>
    </div>
  );
}

function MemberFacts({ member, term }: { readonly member: NamenodeStatus; readonly term: number | null }) {
  return (
    <>
      <Fact name="State">
        <span class={member.state === 'unreachable' || isUnhealthy(member) ? 'level-danger' : undefined}>
          {formatMemberRole(member, liveOverview.value?.leader ?? null)}
          {isUnhealthy(member) && `, ${member.condition}`}
        </span>
      </Fact>
      <Fact name="Raft term">{formatCount(term)}</Fact>
      <Fact name="Lag behind the leader">
        {member.lag === null ? null : formatCountWithNoun(member.lag, 'entry', 'entries')}
      </Fact>
      <Fact name="RPC address">{member.rpc}</Fact>
    </>
  );
}

function DatanodeFacts({ node, nowMs }: { readonly node: DatanodeStatus; readonly nowMs: number }) {
  return (
    <>
      <Fact name="State">
        <span class={datanodeHealthOf(node)}>
          <span class="health">{formatDatanodeState(node, nowMs)}</span>
        </span>
      </Fact>
      <Fact name="Last heartbeat">{formatDuration(nowMs - node.lastContactAtMs)} ago</Fact>
      <Fact name="Rack">{node.rack}</Fact>
      <Fact name="Blocks">{formatCount(node.state === 'dead' ? null : node.blocks)}</Fact>
    </>
  );
}

function ProcessFacts({
  details: { atMs, release, startedMs, memoryBytes, openFiles },
}: {
  readonly details: NodeDetails;
}) {
  return (
    <>
      <Fact name="Uptime">
        {startedMs === null ? null : (
          <span title={`Since ${formatDateTime(startedMs)}`}>{formatDuration(atMs - startedMs)}</span>
        )}
      </Fact>
      <Fact name="Version">{release}</Fact>
      <Fact name="Memory">{formatBytes(memoryBytes)}</Fact>
      <Fact name="File descriptors">{formatCount(openFiles)}</Fact>
    </>
  );
}

function Disks({ node, disks }: { readonly node: DatanodeStatus; readonly disks: NodeDetails['disks'] }) {
  // Only the datanode knows the paths. The namenode knows the same disks by their storage ids.
  const known = (node.volumes ?? [])
    .filter(({ state }) => state !== 'failed')
    .map((volume) => ({ ...volume, path: volume.id }));
  return (
    <section class="node-disks" aria-labelledby="disks-title">
      <h2 id="disks-title">Disks</h2>
      <CapacityBreakdown
        totalBytes={node.capacityBytes}
        usedBytes={node.usedBytes}
        remainingBytes={node.remainingBytes}
      />
      <ul>
        {node.failedDirectories.map((path) => (
          <li key={path} class="level-danger">
            <code>{path}</code>
            <strong>failed</strong>
          </li>
        ))}
        {(disks.length > 0 ? disks : known).map(({ path, type, capacityBytes, usedBytes, remainingBytes }) => (
          <li key={path}>
            <code>{path}</code>
            <span class="muted">{type}</span>
            {capacityBytes === null ? (
              <span>–</span>
            ) : (
              <UsageBar share={usedSpaceRatio({ capacityBytes, remainingBytes })} />
            )}
            <span class="number">{formatBytes(usedBytes)} DFS used</span>
            <span class="number">{formatBytes(remainingBytes)} free</span>
          </li>
        ))}
      </ul>
    </section>
  );
}
