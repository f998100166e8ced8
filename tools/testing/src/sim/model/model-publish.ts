import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { RfsPublishModeProto as Mode } from '@rfs/protocol/messages';
import {
  hasPermission,
  type ModelCaller,
  mayRemoveEntry,
  mayTraverse,
  READ_PERMISSION,
  WRITE_PERMISSION,
} from './model-access.js';
import { type ModelBlocks, REFUSED_OUTCOME } from './model-blocks.js';
import type { ModelCounters } from './model-counters.js';
import type { ModelInode } from './model-files.js';
import { type ModelPath, resolveModelPath } from './model-path.js';
import type { ModelProtectedDirectories } from './model-protection.js';
import { renameFitsQuotas } from './model-quotas.js';
import type { ModelUndeleteRetention } from './model-retention.js';
import type { ModelSnapshots } from './model-snapshots.js';
import { staysInEncryptionZone } from './model-zones.js';

interface Filesystem {
  readonly root: ModelInode;
  readonly files: Map<number, ModelInode>;
  readonly blocks: ModelBlocks;
  readonly counters: ModelCounters;
  readonly snapshots: ModelSnapshots;
  readonly retention: ModelUndeleteRetention;
}

interface Rules {
  /** Carries out another command, and returns its outcome. */
  readonly step: (kind: CommandKind, message: unknown) => string;
  /** True for a file whose blocks a snapshot keeps in it. */
  readonly isHeldBack: (file: ModelInode) => boolean;
  readonly protection: ModelProtectedDirectories;
  /** The outcome at the namenode. The model does not know who owns the target. */
  readonly actual: string;
}

/** The outcome when the file is complete, and the target is in another nameservice. Like a refusal, it is not cached. */
export const CROSS_NAMESERVICE_OUTCOME = `${REFUSED_OUTCOME} by this nameservice`;
const CREATE_OR_REPLACE = 3;

/** The steps of a publication, one after the other, until one is refused. */
export function publishModelFile(
  model: Filesystem,
  caller: ModelCaller,
  m: CommandMessage<typeof CommandKind.PUBLISH>,
  rules: Rules,
): string {
  const { step } = rules;
  const { path, target, mode } = m;
  const source = resolveModelPath(model.root, path, true);
  if (!mayTraverse(caller, source) || source.last?.id !== m.fileId) return REFUSED_OUTCOME;
  if (!caller.superuser && caller.user !== source.last.owner) return REFUSED_OUTCOME;
  const closed = source.last.holder === undefined ? 'true' : step(CommandKind.COMPLETE, m);
  if (closed !== 'true') return closed;
  for (const { name } of m.xattrs) {
    if (step(CommandKind.SET_XATTR, { path, name, flags: CREATE_OR_REPLACE, limit: m.maxXAttrs }) !== 'true')
      return REFUSED_OUTCOME;
  }
  if (rules.actual === CROSS_NAMESERVICE_OUTCOME) return CROSS_NAMESERVICE_OUTCOME;
  if (mode === Mode.REPLACE_CONTENT)
    return replaceContent(model, caller, source, resolveModelPath(model.root, target), rules);
  return step(CommandKind.RENAME2, { source: path, destination: target, overwrite: mode === Mode.REPLACE_FILE });
}

function replaceContent(
  model: Filesystem,
  caller: ModelCaller,
  source: ModelPath,
  target: ModelPath,
  { isHeldBack, protection }: Rules,
): string {
  const [staged, file] = [source.last!, target.last];
  if (
    !mayTraverse(caller, target) ||
    file === undefined ||
    file === staged ||
    !hasPermission(caller, file, WRITE_PERMISSION)
  )
    return REFUSED_OUTCOME;
  if (
    !hasPermission(caller, staged, READ_PERMISSION) ||
    !mayRemoveEntry(caller, source) ||
    protection.covers(model.root, source)
  )
    return REFUSED_OUTCOME;
  if (file.children !== undefined || file.holder !== undefined || isHeldBack(staged)) return REFUSED_OUTCOME;
  if (staged.isStriped !== file.isStriped || staged.replication !== file.replication) return REFUSED_OUTCOME;
  if (staged.blockSizeBytes > file.blockSizeBytes || !staysInEncryptionZone(source.parent!, target.parent!))
    return REFUSED_OUTCOME;
  if (!renameFitsQuotas(staged, target.parent!, file, model.snapshots.countsTwice)) return REFUSED_OUTCOME;
  const isRetained = model.retention.isOn && file.blocks.length > 0 && !model.snapshots.hasFile(file);
  const former = {
    ...file,
    id: staged.id,
    blocks: isRetained ? file.blocks.splice(0) : [],
    xattrs: new Set(file.xattrs),
    followers: new Map(),
  };
  while (file.blocks.length > 0) model.blocks.removeLast(file);
  for (const block of staged.blocks) file.blocks.push(Object.assign(block, { file }));
  file.edek = staged.edek;
  file.mtimeMs = model.counters.timeMs;
  source.parent!.children!.delete(source.names.at(-1)!);
  model.files.delete(staged.id);
  if (!isRetained) return 'true';
  for (const block of former.blocks) block.file = former;
  model.files.set(former.id, former);
  model.retention.retain(former, target.names.at(-1)!, caller);
  return 'true';
}
