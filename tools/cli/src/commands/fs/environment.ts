import type { Clock, Random } from '@rfs/base/env';
import type { Tracer } from '@rfs/base/tracing';
import type { DfsClient } from '@rfs/client/dfs';
import { openClient } from '@rfs/client/environment';
import { HttpClient, webAddresses } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import type { ClientConfig } from '../../hadoop/index.js';
import { waitingFor } from '../../options/index.js';
import { ShellError } from './command/errors.js';
import type { Settings } from './command/shell.js';
import { DistributedFiles } from './files/distributed.js';
import { LocalFiles } from './files/local/files.js';
import { FileSystems } from './files/registry.js';
import { WebFiles } from './files/web/files.js';
import { parseName } from './model/name.js';

interface Host {
  readonly workingDirectory: string;
  readonly clock: Clock;
  readonly random: Random;
  /** Immediately shows the user a notice that is not part of the result. */
  readonly printNotice: (text: string) => void;
}

/** The configuration of one run of the shell, and the filesystems that its paths name. */
export class Environment {
  readonly systems: FileSystems;
  readonly settings: Settings;
  private readonly clients: DfsClient[] = [];

  constructor(found: ClientConfig, host: Host, tracer?: Tracer) {
    const { config, user, credentials, defaultFs } = found;
    const { clock, random } = host;
    this.settings = (key) => config.raw(key);
    this.systems = new FileSystems(new LocalFiles(host.workingDirectory), parseName(defaultFs), (scheme, authority) => {
      if (scheme !== 'hdfs') {
        const client = new HttpClient({
          authority,
          config,
          user,
          credentials,
          scheme: scheme === 'webhdfs' ? 'http' : 'https',
        });
        const namenodes = webAddresses(authority, config, client.scheme);
        if (namenodes === undefined) throw new ShellError(`Does not contain a valid host:port authority: ${authority}`);
        return new WebFiles(authority, { namenodes, client, settings: clientSettings(config), clock, tracer });
      }
      const client = openClient(found, {
        authority,
        clock,
        random: random.fork(authority),
        tracer,
        onLongWait: () => host.printNotice(waitingFor(authority)),
      });
      this.clients.push(client);
      return new DistributedFiles(authority, client);
    });
  }

  close(): void {
    for (const client of this.clients) client.close();
  }
}
