import { FailureError } from '@rfs/base/failure';
import { failure } from '@rfs/protocol/exceptions';
import {
  AclEntryProto_FsActionProto,
  type RfsEntryPageProto,
  type RfsEntryProto,
  type RfsKeyRangeProto,
  type RfsPlannedWriteProto,
} from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';
import { type Publication, publishFile } from '../writing/index.js';

const NO_NAME = new Uint8Array(0);

/**
 * Entries with their content versions, and changes that depend on a version: what an object store needs. Apache's
 * namenode has no versions, so the reads throw UnsupportedOperationException there.
 */
export class DfsEntries {
  private readonly namenodes: NamenodeCalls;

  constructor(namenodes: NamenodeCalls) {
    this.namenodes = namenodes;
  }

  /**
   * The entry at `path`, or undefined. Whoever asks for attributes of a file must be allowed to read it.
   * @param xattrNames attributes in the user namespace, without `user.`
   * @param umask asks for `hasOwnSettings` of an empty directory
   */
  async get(path: string, xattrNames: string[] = [], umask?: number): Promise<RfsEntryProto | undefined> {
    const { fs, rfsEntry } = await this.namenodes.call('getFileInfo', { src: path, rfsQuery: { xattrNames, umask } });
    if (fs !== undefined) throw unsupported();
    return rfsEntry;
  }

  /** True if only a mirror may change this path, so that automatic cleanup must skip it. Always false in Apache HDFS. */
  async isInMirrorTarget(path: string): Promise<boolean> {
    return (
      (await this.namenodes.call('getFileInfo', { src: path, rfsChecksMirror: true })).rfsIsInMirrorTarget === true
    );
  }

  /**
   * Throws what a write to the file would get now: AccessControlException, SafeModeException or the exception of a quota. It
   * reserves nothing. Apache's namenode checks only the permission.
   */
  async checkWrite(path: string, rfsWrite: RfsPlannedWriteProto): Promise<void> {
    await this.namenodes.call('checkAccess', { path, mode: AclEntryProto_FsActionProto.WRITE, rfsWrite });
  }

  /** One page of a directory, in the order of keys. Undefined when `path` is not a directory. */
  async page(path: string, range: RfsKeyRangeProto): Promise<RfsEntryPageProto | undefined> {
    const request = { src: path, startAfter: NO_NAME, needLocation: false, rfsRange: range };
    const { dirList, rfsPage } = await this.namenodes.call('getListing', request);
    if (dirList !== undefined) throw unsupported();
    return rfsPage;
  }

  /** Like `DfsOutputStream.publish`, for a staged file that is closed. Throws FileNotFoundException if it is gone. */
  async publish(path: string, publication: Publication): Promise<string> {
    const entry = await this.get(path);
    if (entry === undefined) throw new FailureError(failure('FileNotFoundException', `File does not exist: ${path}`));
    const staged = { path, fileId: entry.fileId, version: entry.version };
    const version = await publishFile(this.namenodes, staged, publication);
    if (version === undefined) throw new FailureError(failure('IOException', `${path} is not complete`));
    return version;
  }

  /** Deletes a file or an empty directory. Throws InvalidPathHandleException unless it has this version. */
  async delete(path: string, version: string): Promise<void> {
    await this.namenodes.call('delete', { src: path, recursive: false, rfsIfVersion: version });
  }
}

function unsupported(): FailureError {
  return new FailureError(failure('UnsupportedOperationException', 'This namenode has no content versions'));
}
