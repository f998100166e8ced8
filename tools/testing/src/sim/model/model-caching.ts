import { CommandKind, type CommandMessage } from '@rfs/namenode/namespace';
import { type ModelCaller, WRITE_PERMISSION } from './model-access.js';
import { REFUSED_OUTCOME } from './model-blocks.js';

interface Directive {
  readonly path: string;
  readonly replication: number;
  readonly pool: string;
}

/** The cache pools and directives. Within a run none has a limit or expires, and all pools belong to the superuser and "staff". */
export class ModelCaching {
  readonly directives = new Map<number, Directive>();
  /** The modes of the pools. */
  private readonly pools = new Map<string, number>();
  private lastId = 0;

  /** Carries out an entry if it is about caching, and returns the outcome. */
  change(kind: CommandKind, caller: ModelCaller, message: unknown): string | undefined {
    switch (kind) {
      case CommandKind.ADD_CACHE_POOL:
      case CommandKind.MODIFY_CACHE_POOL: {
        const { name, mode } = message as CommandMessage<typeof kind>;
        if (this.pools.has(name) === (kind === CommandKind.ADD_CACHE_POOL)) return REFUSED_OUTCOME;
        this.pools.set(name, mode!);
        return 'true';
      }
      case CommandKind.REMOVE_CACHE_POOL: {
        const { name } = message as CommandMessage<typeof kind>;
        for (const [id, { pool }] of this.directives) if (pool === name) this.directives.delete(id);
        return this.pools.delete(name) ? 'true' : REFUSED_OUTCOME;
      }
      case CommandKind.ADD_CACHE_DIRECTIVE:
        if (!this.mayWrite(caller, message as Directive)) return REFUSED_OUTCOME;
        this.directives.set(++this.lastId, message as Directive);
        return `directive ${this.lastId}`;
      case CommandKind.MODIFY_CACHE_DIRECTIVE: {
        const { id, ...changed } = message as Directive & { readonly id: number };
        if (!this.mayWrite(caller, this.directives.get(id)) || !this.mayWrite(caller, changed)) return REFUSED_OUTCOME;
        this.directives.set(id, changed);
        return 'true';
      }
      case CommandKind.REMOVE_CACHE_DIRECTIVE: {
        const { id } = message as CommandMessage<typeof kind>;
        return this.mayWrite(caller, this.directives.get(id)) ? String(this.directives.delete(id)) : REFUSED_OUTCOME;
      }
      default:
        return undefined;
    }
  }

  private mayWrite({ superuser, groups }: ModelCaller, directive: Directive | undefined): boolean {
    const mode = directive && this.pools.get(directive.pool);
    return (
      mode !== undefined && (superuser || ((groups.includes('staff') ? mode >> 3 : mode) & WRITE_PERMISSION) !== 0)
    );
  }
}
