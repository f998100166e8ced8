import { readFile } from 'node:fs/promises';
import { canonicalHost } from '@rfs/base/address';
import type { Lifecycle } from '@rfs/base/lifecycle';
import type { Logger } from '@rfs/base/log';
import { unrefClock } from '@rfs/base/system';
import { ClientRacks } from './client-racks.js';
import { RackResolver, type RackTable } from './rack-resolver.js';
import { TopologyScript } from './topology-script.js';

/** The sources of the racks. Each field is the setting with the same name. */
export interface TopologyOptions {
  /** net.topology.node.switch.mapping.impl */
  readonly mapping: 'ScriptBasedMapping' | 'TableMapping';
  /** net.topology.table.file.name */
  readonly table: string | undefined;
  /** net.topology.script.file.name */
  readonly script: string | undefined;
  /** net.topology.script.number.args */
  readonly scriptArguments: number;
  readonly logger: Logger;
  /** The longest time that the script may run. */
  readonly scriptTimeoutMs?: number;
}

const DEFAULT_SCRIPT_TIMEOUT_MS = 60_000;

/**
 * The racks of a cluster's hosts. This is rack awareness: they come from a table in a file or from the operator's
 * script. Without either, all hosts are in the default rack.
 */
export class ClusterTopology {
  private readonly racks: RackResolver;
  private readonly clients: ClientRacks | undefined;
  private readonly tableFile: string | undefined;
  private readonly logger: Logger;

  private constructor(
    racks: RackResolver,
    clients: ClientRacks | undefined,
    tableFile: string | undefined,
    logger: Logger,
  ) {
    this.racks = racks;
    this.clients = clients;
    this.tableFile = tableFile;
    this.logger = logger;
  }

  /**
   * Reads the table, if the racks come from one. If it cannot be read, this is logged, and hosts are in the default
   * rack.
   */
  static async open(
    target: RackTable,
    options: TopologyOptions,
    lifecycle: Pick<Lifecycle, 'add'>,
  ): Promise<ClusterTopology> {
    const { mapping, script, logger, scriptTimeoutMs = DEFAULT_SCRIPT_TIMEOUT_MS } = options;
    const usesScript = mapping === 'ScriptBasedMapping' && script !== undefined;
    const runner = usesScript ? new TopologyScript(script, scriptTimeoutMs, logger) : undefined;
    if (runner !== undefined) lifecycle.add('topology script', () => runner.close());
    const lookup = runner?.lookup;
    const racks = new RackResolver(target, lookup, options.scriptArguments);
    const clients = lookup && new ClientRacks(lookup, options.scriptArguments, unrefClock);
    target.clientRacks = clients && ((host) => clients.rackOf(host));
    const tableFile = mapping === 'TableMapping' ? options.table : undefined;
    if (mapping === 'TableMapping' && tableFile === undefined) {
      logger.warn('no topology table is configured, all hosts are in the default rack');
    }
    const topology = new ClusterTopology(racks, clients, tableFile, logger);
    if (tableFile !== undefined) await topology.refresh();
    return topology;
  }

  /** @inheritdoc RackResolver. A datanode's registration must wait for `done`. */
  resolve(address: string, done: () => void): void {
    this.racks.resolve(address, done);
  }

  /** @inheritdoc RackResolver */
  retryIfUnknown(address: string): void {
    this.racks.retryIfUnknown(address);
  }

  /** Reads the table again, or runs the script again. If the table cannot be read, the old one stays valid. */
  async refresh(): Promise<void> {
    if (this.tableFile === undefined) {
      this.racks.replace(new Map());
      this.clients?.clear();
      return;
    }
    try {
      this.racks.replace(parseTable(await readFile(this.tableFile, 'utf8'), this.logger));
    } catch (error) {
      this.logger.warn('the topology table cannot be read', { path: this.tableFile, error });
    }
  }
}

/**
 * Parses lines with the name or address of a host and its rack. Empty lines and lines that start with # are ignored
 * (TableMapping).
 */
function parseTable(text: string, logger: Logger): Map<string, string> {
  const table = new Map<string, string>();
  for (const line of text.split('\n').map((raw) => raw.trim())) {
    if (line === '' || line.startsWith('#')) continue;
    const [host, rack, more] = line.split(/\s+/);
    if (host === undefined || rack === undefined || more !== undefined) {
      logger.warn('a line of the topology table does not have two columns', { line });
    } else table.set(canonicalHost(host), rack);
  }
  return table;
}
