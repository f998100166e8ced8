import {
  RfsAdviceKindProto,
  RfsMoveKindProto,
  type RfsMoveProto,
  RfsMoveStateProto,
  type RfsOwnerProto,
  type RfsFederationStatusResponseProto as Status,
} from '@rfs/protocol/messages';
import { tableLines } from '../../text/index.js';
import { adviceLines, loadLines } from './load.js';

/** The status for programs. */
export function statusJson(status: Status): object {
  const { controller } = status;
  const advice = controller?.advice.map((each) => ({ ...each, kind: wordFor(RfsAdviceKindProto, each.kind) }));
  return { ...status, moves: status.moves.map(moveJson), controller: controller && { ...controller, advice } };
}

/** A move with words for its kind and its state. */
export function moveJson(move: RfsMoveProto) {
  return { ...move, kind: wordFor(RfsMoveKindProto, move.kind), state: wordFor(RfsMoveStateProto, move.state) };
}

/** The status as tables for people. */
export function statusText(status: Status): string {
  const { controller } = status;
  const parts = [nameserviceLines(status), controller ? loadLines(controller) : []];
  if (status.epoch === 0)
    parts.push(['One nameservice owns the whole namespace. To add another, see "rfs federation --help".']);
  else if (!status.hasPaths) parts.push(['Only a superuser sees the mount points and the moves.']);
  else parts.push(mountPointLines(status), moveLines(status));
  if (controller) parts.push(adviceLines(controller));
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

export function entriesText(count: number): string {
  return count === 1 ? '1 entry' : `${count.toLocaleString('en-US')} entries`;
}

function nameserviceLines({ nameservices, abandoned }: Status): string[] {
  const rows = nameservices.map(({ name, leader, fileCount, members }) => [
    name,
    leader,
    fileCount?.toLocaleString('en-US'),
    members.map(({ rpc }) => rpc).join(','),
  ]);
  const notes = nameservices.flatMap(({ name, problem, frozen }) => [
    ...(problem === undefined ? [] : [`${name}: ${problem}`]),
    ...frozen.map((path) => `${name}: requests for ${path} are blocked by a move or a rename`),
  ]);
  const kept = abandoned.map((name) => `${name}: removed as lost; its blocks are kept`);
  return [...tableLines([['NAMESERVICE', 'LEADER', 'FILES', 'NAMENODES'], ...rows]), ...notes, ...kept];
}

function mountPointLines({ mountPoints }: Status): string[] {
  const ownerText = ({ nameservice, percent }: RfsOwnerProto): string =>
    percent === 100 ? nameservice : `${nameservice} ${percent}%`;
  return tableLines([
    ['MOUNT POINT', 'OWNER'],
    ...mountPoints.map(({ path, owners }) => [path, owners.map(ownerText).join(', ')]),
  ]);
}

function moveLines({ moves }: Status): string[] {
  if (moves.length === 0) return [];
  const rows = moves
    .map(moveJson)
    .map((move) => [
      move.id,
      move.kind,
      move.path,
      move.targets.join(',') || undefined,
      move.state,
      (move.movedEntries + move.copiedEntries).toLocaleString('en-US'),
      `${move.frozenMs} ms`,
      `${new Date(move.acceptedMs).toISOString().slice(0, 19)}Z`,
      move.user,
    ]);
  const notes = moves.flatMap(({ id, problem }) => (problem === undefined ? [] : [`Move ${id}: ${problem}`]));
  return [
    ...tableLines([['ID', 'KIND', 'PATH', 'TO', 'STATE', 'ENTRIES', 'FROZEN', 'ACCEPTED', 'USER'], ...rows]),
    ...notes,
  ];
}

/** The name of a value of an enum, in lower case. */
function wordFor(names: Readonly<Record<string, number>>, value: number): string | undefined {
  return Object.keys(names)
    .find((name) => names[name] === value)
    ?.toLowerCase();
}
