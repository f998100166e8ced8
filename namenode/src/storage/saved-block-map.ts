import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { BlockManager } from '../blocks/index.js';
import { BLOCK_MAP_FILE, encodeBlockMap, loadBlockMap } from '../datanodes/index.js';
import type { NamenodeEnv } from '../environment/index.js';

/** `rfs up` kills a namenode within a second, unless it asks for more time. A map of this size is worth that. */
const LARGE_MAP_BLOCKS = 100_000;

/** Loads the block map at the start of a namenode, and saves it at a clean stop. No failure here stops either. */
export class SavedBlockMap {
  private readonly env: NamenodeEnv;
  private readonly path: string;
  private readonly blocks: BlockManager;
  private canSave = (): boolean => false;
  private bindingOf: () => string | undefined = () => undefined;
  private binding: string | undefined;

  constructor(env: NamenodeEnv, directory: string, blocks: BlockManager) {
    this.env = env;
    this.path = join(directory, BLOCK_MAP_FILE);
    this.blocks = blocks;
  }

  /**
   * Loads and removes the file, if there is one. Without this call, nothing is saved either.
   * @param bindingOf returns the present `namespaceStateIdentity`
   */
  async load(bindingOf: () => string | undefined): Promise<void> {
    const { path, blocks } = this;
    const { disk, clock, log } = this.env;
    this.bindingOf = bindingOf;
    if (!disk.exists(path)) return;
    const beganMs = clock.monotonicMs();
    const reason = loadBlockMap(disk, path, blocks, bindingOf());
    const tookMs = Math.round(clock.monotonicMs() - beganMs);
    if (reason === undefined) log.info('loaded the saved block map', { blocks: blocks.blockCount, tookMs });
    else log.warn('the saved block map is not used, so the store is scanned', { path, reason });
    await this.remove();
  }

  /** Announces a clean stop. */
  saveAtClose(canSave: () => boolean): void {
    this.canSave = () => this.blocks.blockCount > 0 && canSave();
    if (this.blocks.blockCount >= LARGE_MAP_BLOCKS) this.env.extendStop?.();
  }

  /** Called after the last entry has been applied, while the store is still open. */
  bind(): void {
    if (this.canSave()) this.binding = this.bindingOf();
  }

  /** Called after the store is closed, while the directory is still locked. Each write restarts the timeout. */
  async save(lifecycle: Lifecycle): Promise<void> {
    const { path, blocks, binding } = this;
    const { clock, log } = this.env;
    if (binding === undefined) return;
    const beganMs = clock.monotonicMs();
    try {
      await this.write(binding, lifecycle);
      log.info('saved the block map', { blocks: blocks.blockCount, tookMs: Math.round(clock.monotonicMs() - beganMs) });
    } catch (error) {
      log.warn('the block map was not saved, so the next start scans the store', {
        path,
        reason: (error as Error).message,
      });
      await this.remove();
    }
  }

  /** The file is not synced: its checksums reveal what a power loss has destroyed. */
  private async write(binding: string, lifecycle: Lifecycle): Promise<void> {
    const file = this.env.disk.open(this.path);
    try {
      let position = 0;
      for (const chunks of encodeBlockMap(this.blocks, binding)) {
        // After a timeout, a component that has not closed could still change the map.
        if (!lifecycle.extendTimeout()) throw new Error('rfs.close.timeout has expired');
        this.env.extendStop?.();
        await promisify(file.write.bind(file))(chunks, position);
        for (const { length } of chunks) position += length;
      }
    } finally {
      file.close();
    }
  }

  private remove(): Promise<void> {
    const { path, env } = this;
    return promisify(env.disk.remove.bind(env.disk))(path).catch((error: unknown) =>
      env.log.warn('the saved block map could not be removed', { path, error }),
    );
  }
}
