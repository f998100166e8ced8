import type { Agent } from 'node:http';
import { userInfo } from 'node:os';
import { type Clock, pause } from '@rfs/base/env';
import { httpRequest } from '@rfs/base/network';

/** The HTTP port of a namenode. With `agent`, the port uses HTTPS, and the agent has the client certificate. */
export interface NamenodeHttpPort {
  readonly address: string;
  readonly agent?: Agent | undefined;
}

const POLL_MS = 100;
const MIN_TIMEOUT_MS = 60_000;
/** All daemons start on one machine and share its processors, so a larger cluster takes longer. */
const TIMEOUT_PER_DAEMON_MS = 15_000;
/** Safe mode that lasts this long after the last datanode has registered is explained to the user. */
const EXPLAIN_SAFE_MODE_MS = 5000;
/** A stopped namenode does not respond, so the wait is limited. */
const RESPONSE_TIMEOUT_MS = 2000;
/**
 * How long to wait until all members vote. A member may need a while to catch up with a long log, and the cluster also
 * works without that member.
 */
const VOTES_MS = 20_000;

const BLOCKS_IN_FUTURE =
  'Safe mode stays on because the datanodes have blocks that are newer than the namespace. Restart with the ' +
  'correct name directory, or discard these blocks: rfs dfsadmin -safemode forceExit';
const TURNED_ON =
  'Safe mode was turned on by a command or by a restore. After a restore, "rfs restore --report" shows what is ' +
  'lost. To leave safe mode: rfs dfsadmin -safemode forceExit';
const BLOCKS_MISSING =
  'Waiting for safe mode to end. If it does not end, blocks are missing: restart with as many --datanodes as ' +
  'before, restore deleted replicas (rfs dfsadmin -replicaTrash restore), or continue without the blocks (rfs ' +
  'dfsadmin -safemode leave). If a nameservice was restored from a backup, run rfs federation recover';
const STILL_SAFE_MODE = 'Safe mode is still on, so the file system is read-only. To find the cause, run: rfs doctor';

/** The time limit for one phase of the start of this many daemons. */
export function startupPhaseTimeoutMs(daemons: number): number {
  return Math.max(MIN_TIMEOUT_MS, daemons * TIMEOUT_PER_DAEMON_MS);
}

/**
 * Resolves when one of the namenodes is active, and all of them know `datanodes` live datanodes and are out of safe
 * mode. Also resolves when the caller no longer needs the response. Reads /jmx of the namenodes.
 *
 * Safe mode that does not end is a warning and no error: the operator needs a running cluster to end it. Rejects when
 * anything else is not ready within 15 s for each daemon, and at least a minute.
 */
export async function waitUntilServing(
  ports: readonly NamenodeHttpPort[],
  datanodes: number,
  clock: Clock,
  wanted: () => boolean,
  warn: (text: string) => void,
): Promise<void> {
  const timeoutMs = startupPhaseTimeoutMs(ports.length + datanodes);
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  let last = 'no response';
  let safeModeSinceMs: number | undefined;
  let explained = false;
  while (clock.monotonicMs() < deadlineMs) {
    if (!wanted()) return;
    const states = await Promise.all(ports.map(readState));
    const behind = states.find((state) => state?.NumLiveDataNodes !== datanodes || state.FSState !== 'Operational');
    const ready = states.length > 0 && states.every((state) => state !== undefined) && behind === undefined;
    if (ready && (await fetchNamenodeRoles(ports)).includes('active')) return;
    if (behind?.FSState === 'safeMode' && (await hasBlocksInFuture(ports))) return warn(BLOCKS_IN_FUTURE);
    const onlySafeMode = behind !== undefined && states.every((state) => state?.NumLiveDataNodes === datanodes);
    if (onlySafeMode && (await isTurnedOn(ports))) return warn(TURNED_ON);
    safeModeSinceMs = onlySafeMode ? (safeModeSinceMs ?? clock.monotonicMs()) : undefined;
    if (!explained && safeModeSinceMs !== undefined && clock.monotonicMs() - safeModeSinceMs >= EXPLAIN_SAFE_MODE_MS) {
      explained = true;
      warn(BLOCKS_MISSING);
    }
    if (behind !== undefined) last = `${behind.NumLiveDataNodes} live datanodes, ${behind.FSState}`;
    else if (ready) last = 'no namenode is active';
    await pause(clock, POLL_MS);
  }
  if (safeModeSinceMs !== undefined) return warn(STILL_SAFE_MODE);
  throw new Error(`the cluster is not ready after ${timeoutMs / 1000} s: ${last}`);
}

async function hasBlocksInFuture(ports: readonly NamenodeHttpPort[]): Promise<boolean> {
  const all = await Promise.all(ports.map((port) => readBean<NamenodeStatus>(port, 'NameNodeStatus')));
  return all.some((status) => (status?.BytesWithFutureGenerationStamps ?? 0) > 0);
}

async function isTurnedOn(ports: readonly NamenodeHttpPort[]): Promise<boolean> {
  const all = await Promise.all(ports.map((port) => readBean<{ readonly Safemode?: string }>(port, 'NameNodeInfo')));
  return all.some((info) => info?.Safemode?.includes('turned on manually'));
}

/** The role of each namenode, as it reports it; undefined for a namenode that does not respond. */
export function fetchNamenodeRoles(ports: readonly NamenodeHttpPort[]): Promise<(string | undefined)[]> {
  return Promise.all(ports.map(async (port) => (await readBean<NamenodeStatus>(port, 'NameNodeStatus'))?.State));
}

/**
 * Resolves when every member's vote counts in its group, so that any one of them may fail. Reads /health of the
 * members. A member that was removed will never vote, so the wait is limited.
 */
export async function waitUntilAllMembersAreVoters(
  ports: readonly NamenodeHttpPort[],
  clock: Clock,
  wanted: () => boolean,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + VOTES_MS;
  while (wanted() && clock.monotonicMs() < deadlineMs) {
    const members = await Promise.all(ports.map((port) => readJson<Health>(port, '/health')));
    if (members.every((member) => member?.votes === true)) return;
    await pause(clock, POLL_MS);
  }
}

interface Health {
  readonly votes: boolean;
}

interface NamenodeStatus {
  /** active or standby. */
  readonly State: string;
  readonly BytesWithFutureGenerationStamps: number;
}

interface NamesystemState {
  readonly NumLiveDataNodes: number;
  /** "Operational" or "safeMode" (`FSNamesystem.getFSState`). */
  readonly FSState: string;
}

function readState(port: NamenodeHttpPort): Promise<NamesystemState | undefined> {
  return readBean<NamesystemState>(port, 'FSNamesystemState');
}

/** Reads a bean of the namenode; undefined while the namenode does not respond. */
async function readBean<Bean>(port: NamenodeHttpPort, name: string): Promise<Bean | undefined> {
  const path = `/jmx?qry=Hadoop:service=NameNode,name=${name}`;
  return (await readJson<{ readonly beans?: readonly Bean[] }>(port, path))?.beans?.[0];
}

function readJson<Answer>({ address, agent }: NamenodeHttpPort, path: string): Promise<Answer | undefined> {
  return new Promise((resolve) => {
    const url = new URL(`${agent ? 'https' : 'http'}://${address}${path}`);
    // /jmx may be restricted to administrators, and the user who runs the namenodes is one.
    if (agent === undefined) url.searchParams.set('user.name', userInfo().username);
    const request = httpRequest(url, { agent, signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS) });
    request.once('response', (response) => {
      let body = '';
      response.setEncoding('utf8');
      response.on('data', (text: string) => {
        body += text;
      });
      response.on('error', () => resolve(undefined));
      response.on('end', () => resolve(parsed<Answer>(body)));
    });
    request.on('error', () => resolve(undefined)).end();
  });
}

function parsed<Answer>(body: string): Answer | undefined {
  try {
    return JSON.parse(body) as Answer;
  } catch {
    return undefined;
  }
}
