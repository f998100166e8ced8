import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { assertInvariant } from '../world/invariant.js';
import { REFUSED_OUTCOME } from './model-blocks.js';
import { encryptionZoneOf, formatEdek, type ModelInode } from './model-files.js';
import { freezeOpenFileSnapshots } from './model-snapshots.js';

type Message<K extends CommandKind> = CommandMessage<K>;

/** Whether a file may be created in the directory with this EDEK. */
export function edekMatchesZone(directory: ModelInode, { edek }: Message<typeof CommandKind.CREATE>): boolean {
  const keyName = encryptionZoneOf(directory)?.zone?.keyName;
  return keyName === undefined || edek?.ezKeyVersionName.startsWith(`${keyName}@`) === true;
}

/** Whether something may be moved from one directory to the other. */
export function staysInEncryptionZone(from: ModelInode, to: ModelInode): boolean {
  const root = encryptionZoneOf(from);
  return root === encryptionZoneOf(to) && root?.zone?.running === undefined;
}

/** Creates a zone at `node`, or starts or cancels its re-encryption. Only superusers get here. */
export function applyEncryptionZoneCommand(node: ModelInode | undefined, kind: CommandKind, message: unknown): string {
  if (node?.children === undefined) return REFUSED_OUTCOME;
  const { zone } = node;
  if (kind === CommandKind.CREATE_ENCRYPTION_ZONE) {
    if (zone !== undefined || node.children.size > 0) return REFUSED_OUTCOME;
    node.zone = { keyName: (message as Message<typeof kind>).keyName, running: undefined };
  } else if (kind === CommandKind.START_REENCRYPTION) {
    const version = (message as Message<typeof kind>).ezKeyVersionName;
    if (zone === undefined || zone.running !== undefined || !version?.startsWith(`${zone.keyName}@`))
      return REFUSED_OUTCOME;
    node.zone = { ...zone, running: { version, after: '' } };
  } else {
    if (zone?.running === undefined) return REFUSED_OUTCOME;
    node.zone = { ...zone, running: undefined };
  }
  return 'true';
}

/** One slice of a re-encryption. After the last one, no file of the zone may have an older version. */
export function applyReencryptionSlice(top: ModelInode, m: Message<typeof CommandKind.REENCRYPT_FILES>): string {
  const nodes = [...nodesIn(top)];
  const root = nodes.find(({ id }) => id === m.zoneId);
  const { version, after } = root?.zone?.running ?? {};
  if (root?.zone === undefined || version !== m.ezKeyVersionName || after !== m.after) return 'false';
  const files = nodes.filter((node) => node.edek !== undefined && encryptionZoneOf(node) === root);
  for (const { inodeId, oldKey, edek } of m.files) {
    const file = files.find(({ id }) => id === inodeId);
    if (!file?.edek?.endsWith(formatEdek({ key: oldKey, iv: edek.iv, ezKeyVersionName: '' }))) continue;
    file.edek = formatEdek(edek);
    freezeOpenFileSnapshots(file);
  }
  root.zone = { ...root.zone, running: m.upTo === undefined ? undefined : { version, after: m.upTo } };
  const missed = m.upTo === undefined ? files.find(({ edek }) => numberIn(edek!) < numberIn(version)) : undefined;
  assertInvariant(
    missed === undefined,
    're-encryption',
    () => `file ${missed?.id} has ${missed?.edek} after that with ${version}`,
  );
  return 'true';
}

function numberIn(versionName: string): number {
  return Number.parseInt(versionName.split('@')[1]!, 10);
}

function* nodesIn(node: ModelInode): Generator<ModelInode> {
  yield node;
  for (const child of node.children?.values() ?? []) yield* nodesIn(child);
}
