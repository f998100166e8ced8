import { MalformedBytes } from '@rfs/base/bytes';
import { CacheDirectiveInfoProto, CachePoolInfoProto, type ErasureCodingPolicyProto } from '@rfs/protocol/messages';
import {
  CachesHeader,
  DiffsHeader,
  ImageCreatedName,
  ImageDiffType,
  ImageDirectoryDiff,
  ImageFileDiff,
  ImageKey,
  ImagePolicies,
  ImageReference,
  ImageSnapshot,
  ImageString,
  ImageToken,
  NamespaceHeader,
  SecretsHeader,
  SnapshotsHeader,
  StringsHeader,
} from '../../generated/image.js';
import { InodeIndex } from './inode-index.js';
import { StringTableUnpacker } from './packing.js';
import { ImageSections } from './sections.js';

/** What has changed in a directory after a snapshot. */
export interface DirectorySnapshotDiff extends ImageDirectoryDiff {
  readonly createdNames: readonly Uint8Array[];
}

/** The diffs of one inode, the newest first. One of the lists is empty. */
export interface InodeSnapshotDiffs {
  readonly inodeId: number;
  readonly ofFile: readonly ImageFileDiff[];
  readonly ofDirectory: readonly DirectorySnapshotDiff[];
}

/** Reads an fsimage of Hadoop 2.6 to 3.5. Corruption throws StartRefused with the file and the offset. */
export class ImageReader {
  readonly sections: ImageSections;
  readonly header: NamespaceHeader;
  readonly unpacker: StringTableUnpacker;
  readonly inodes: InodeIndex;

  /** @param scratch a directory with room for the decompressed image, if it is compressed */
  static async open(path: string, scratch: string): Promise<ImageReader> {
    const sections = await ImageSections.open(path, scratch);
    try {
      return new ImageReader(sections);
    } catch (error) {
      sections.close();
      throw error;
    }
  }

  private constructor(sections: ImageSections) {
    this.sections = sections;
    this.header = sections.read('NS_INFO').next(NamespaceHeader);
    const strings = sections.read('STRING_TABLE');
    const header = strings.next(StringsHeader);
    try {
      this.unpacker = new StringTableUnpacker(header, strings.messages(ImageString, header.numEntry ?? 0));
    } catch (error) {
      throw error instanceof MalformedBytes ? strings.damaged(error.message) : error;
    }
    this.inodes = new InodeIndex(sections);
  }

  /** Empty before Hadoop 3. */
  ecPolicies(): ErasureCodingPolicyProto[] {
    const section = this.sections.read('ERASURE_CODING');
    return section.remaining === 0 ? [] : section.next(ImagePolicies).policies;
  }

  references(): ImageReference[] {
    return [...this.sections.read('INODE_REFERENCE').messages(ImageReference)];
  }

  snapshots(): SnapshotsHeader & { readonly snapshots: ImageSnapshot[] } {
    const section = this.sections.read('SNAPSHOT');
    const header = section.next(SnapshotsHeader);
    return { ...header, snapshots: [...section.messages(ImageSnapshot, header.numSnapshots ?? 0)] };
  }

  *diffs(): Generator<InodeSnapshotDiffs, void> {
    const section = this.sections.read('SNAPSHOT_DIFF');
    while (section.remaining > 0) {
      const { type, inodeId = 0, numOfDiff = 0 } = section.next(DiffsHeader);
      if (type === ImageDiffType.FILEDIFF) {
        yield { inodeId, ofFile: [...section.messages(ImageFileDiff, numOfDiff)], ofDirectory: [] };
        continue;
      }
      const ofDirectory: DirectorySnapshotDiff[] = [];
      for (const diff of section.messages(ImageDirectoryDiff, numOfDiff)) {
        const created = section.messages(ImageCreatedName, diff.createdListSize ?? 0);
        ofDirectory.push({ ...diff, createdNames: Array.from(created, ({ name }) => name ?? new Uint8Array(0)) });
      }
      yield { inodeId, ofFile: [], ofDirectory };
    }
  }

  /** The master keys and the delegation tokens. */
  secrets(): SecretsHeader & { readonly keys: ImageKey[]; readonly tokens: Iterable<ImageToken> } {
    const section = this.sections.read('SECRET_MANAGER');
    const header = section.next(SecretsHeader);
    const keys = [...section.messages(ImageKey, header.numKeys ?? 0)];
    return { ...header, keys, tokens: section.messages(ImageToken, header.numTokens ?? 0) };
  }

  caches(): CachesHeader & { readonly pools: CachePoolInfoProto[]; readonly directives: CacheDirectiveInfoProto[] } {
    const section = this.sections.read('CACHE_MANAGER');
    const header = section.next(CachesHeader);
    const pools = [...section.messages(CachePoolInfoProto, header.numPools)];
    return { ...header, pools, directives: [...section.messages(CacheDirectiveInfoProto, header.numDirectives)] };
  }

  close(): void {
    this.sections.close();
  }
}
