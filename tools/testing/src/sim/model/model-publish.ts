import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { RfsPublishModeProto as Mode } from '@rfs/protocol/messages';
import { type ModelCaller, may, mayTake, mayWalk, READ, WRITE } from './model-access.js';
import { type ModelBlocks, REFUSED } from './model-blocks.js';
import type { ModelCounters } from './model-counters.js';
import type { ModelNode } from './model-files.js';
import { type ModelPath, walkTo } from './model-path.js';
import type { ModelProtection } from './model-protection.js';
import { hasRoomForMove } from './model-quotas.js';
import type { ModelRetention } from './model-retention.js';
import type { ModelSnapshots } from './model-snapshots.js';
import { staysInZone } from './model-zones.js';

interface Filesystem {
  readonly root: ModelNode;
  readonly files: Map<number, ModelNode>;
  readonly blocks: ModelBlocks;
  readonly counters: ModelCounters;
  readonly snapshots: ModelSnapshots;
  readonly retention: ModelRetention;
}

interface Rules {
  /** Carries out another command, and returns its outcome. */
  readonly step: (kind: CommandKind, message: unknown) => string;
  /** True for a file whose blocks a snapshot keeps in it. */
  readonly isHeldBack: (file: ModelNode) => boolean;
  readonly protection: ModelProtection;
  /** The outcome at the namenode. The model does not know who owns the target. */
  readonly told: string;
}

/** The outcome when the file is complete, and the target is in another nameservice. Like a refusal, it is not cached. */
export const OTHER_NAMESERVICE = `${REFUSED} by this nameservice`;
const CREATE_OR_REPLACE = 3;

/** The steps of a publication, one after the other, until one is refused. */
export function publish(
  model: Filesystem,
  caller: ModelCaller,
  m: CommandMessage<typeof CommandKind.PUBLISH>,
  rules: Rules,
): string {
  const { step } = rules;
  const { path, target, mode } = m;
  const source = walkTo(model.root, path, true);
  if (!mayWalk(caller, source) || source.last?.id !== m.fileId) return REFUSED;
  if (!caller.superuser && caller.user !== source.last.owner) return REFUSED;
  const closed = source.last.holder === undefined ? 'true' : step(CommandKind.COMPLETE, m);
  if (closed !== 'true') return closed;
  for (const { name } of m.xattrs) {
    if (step(CommandKind.SET_XATTR, { path, name, flags: CREATE_OR_REPLACE, limit: m.maxXAttrs }) !== 'true')
      return REFUSED;
  }
  if (rules.told === OTHER_NAMESERVICE) return OTHER_NAMESERVICE;
  if (mode === Mode.REPLACE_CONTENT) return replaceContent(model, caller, source, walkTo(model.root, target), rules);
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
  if (!mayWalk(caller, target) || file === undefined || file === staged || !may(caller, file, WRITE)) return REFUSED;
  if (!may(caller, staged, READ) || !mayTake(caller, source) || protection.covers(model.root, source)) return REFUSED;
  if (file.children !== undefined || file.holder !== undefined || isHeldBack(staged)) return REFUSED;
  if (staged.isStriped !== file.isStriped || staged.replication !== file.replication) return REFUSED;
  if (staged.blockSizeBytes > file.blockSizeBytes || !staysInZone(source.parent!, target.parent!)) return REFUSED;
  if (!hasRoomForMove(staged, target.parent!, file, model.snapshots.countsTwice)) return REFUSED;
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
