import { refusalError } from '@rfs/protocol/exceptions';
import { RfsPublishModeProto, type XAttrProto } from '@rfs/protocol/messages';
import type { RequestOf } from '@rfs/protocol/service';
import type { NamenodeCalls } from '../namenodes/index.js';

/** Where a staged file goes, and on which condition. */
export interface StagedFileDestination {
  /** The target path, not an inode path. It must be in the encryption zone of the staged file. */
  readonly target: string;
  /**
   * - `CREATE_NEW`: a rename. Throws FileAlreadyExistsException if the target exists.
   * - `REPLACE_FILE`: a rename that replaces the target.
   * - `REPLACE_CONTENT`: the target gets the content, and keeps its inode id, owner, ACL and attributes. It must be
   *   closed. The staged file must have its replication or erasure coding policy, and no larger block size. Throws
   *   SnapshotException if a snapshot contains the staged file; write a new staged file in that case.
   */
  readonly mode: keyof typeof RfsPublishModeProto;
  /** The content version that the target must have. Otherwise the call throws InvalidPathHandleException. */
  readonly ifVersion?: string | undefined;
  /** For fsck: the target must be damaged, and its replicas go to the replica trash. */
  readonly isRepair?: boolean;
  /** Attributes in the user namespace for the staged file, which has the given content version. Only a rename keeps them. */
  readonly xattrs?: (version: string) => XAttrProto[];
}

interface StagedFile {
  readonly path: string;
  readonly fileId: number;
  /** Its content version. */
  readonly version: string;
  /** The arguments that close the file, if it is open. */
  readonly open?: Pick<RequestOf<'rfsPublish'>, 'clientName' | 'last' | 'blockSize'>;
}

/** How often a staged file follows a target that is being moved between nameservices. */
const MAX_MOVES = 10;

/**
 * Publishes a staged file. Returns the content version of the target, or undefined while the last block has too few replicas.
 * It takes one call, unless the two files are in different nameservices, as they can be in a spread directory.
 */
export async function publishStagedFile(
  namenodes: NamenodeCalls,
  { path, fileId, version, open }: StagedFile,
  { target: dst, mode, ifVersion, isRepair, xattrs }: StagedFileDestination,
): Promise<string | undefined> {
  const request = { fileId, clientName: '', ...open, dst, mode: RfsPublishModeProto[mode], ifVersion, isRepair };
  let src = path;
  try {
    for (let moves = 0; moves < MAX_MOVES; moves++) {
      const response = await namenodes.call('rfsPublish', { ...request, src, xAttrs: xattrs?.(version) ?? [] });
      if (response.besideTarget === undefined) return response.version;
      if (mode !== 'REPLACE_CONTENT' && !isRepair) {
        await namenodes.call('rename2', { src, dst, overwriteDest: mode === 'REPLACE_FILE', rfsIfVersion: ifVersion });
        return version;
      }
      await namenodes.call('rename2', { src, dst: response.besideTarget, overwriteDest: false });
      src = response.besideTarget;
    }
    throw refusalError('RetriableException', `${dst} is being moved to another nameservice`);
  } catch (error) {
    // Restore the staged file's original name, which the caller knows. The original error is reported.
    if (src !== path) await namenodes.attempt('rename2', { src, dst: path, overwriteDest: false });
    throw error;
  }
}
