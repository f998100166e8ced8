import { FailureError } from '@rfs/base/failure';
import {
  LIFECYCLE_XATTR,
  type LifecycleConfiguration,
  type LifecycleRule,
  parseLifecycle,
} from '@rfs/protocol/attributes';
import { refusalError } from '@rfs/protocol/exceptions';
import { XAttrSetFlagProto } from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';

/** The lifecycle rules of directories (docs/data/deletion.md#lifecycle-rules). */
export class DfsLifecycleRules {
  private readonly namenodes: Pick<NamenodeCalls, 'call'>;

  constructor(namenodes: Pick<NamenodeCalls, 'call'>) {
    this.namenodes = namenodes;
  }

  /** The directory's own rules; undefined if it has none. Throws FailureError. */
  async get(src: string): Promise<LifecycleConfiguration | undefined> {
    try {
      const { xAttrs } = await this.namenodes.call('getXAttrs', { src, xAttrs: [LIFECYCLE_XATTR] });
      return parseLifecycle(xAttrs[0]?.value);
    } catch (error) {
      if (error instanceof FailureError && error.failure.code === 'XAttrNotFoundException') return undefined;
      throw error;
    }
  }

  /** Replaces all rules of a directory. Only its owner and superusers may. Throws FailureError. */
  async set(src: string, rules: readonly LifecycleRule[]): Promise<void> {
    if (rules.length === 0) {
      if ((await this.get(src)) !== undefined)
        await this.namenodes.call('removeXAttr', { src, xAttr: LIFECYCLE_XATTR });
      return;
    }
    const { fs } = await this.namenodes.call('getFileInfo', { src });
    if (fs === undefined) throw refusalError('FileNotFoundException', `Directory does not exist: ${src}`);
    const value = Buffer.from(JSON.stringify({ owner: fs.owner, rules } satisfies LifecycleConfiguration));
    const flag = XAttrSetFlagProto.XATTR_CREATE | XAttrSetFlagProto.XATTR_REPLACE;
    await this.namenodes.call('setXAttr', { src, xAttr: { ...LIFECYCLE_XATTR, value }, flag });
  }
}
