import { withoutDefaultRpcPort } from '@rfs/base/address';
import type { Clock, Random } from '@rfs/base/env';
import type { Tracer } from '@rfs/base/tracing';
import type { DfsClient } from '@rfs/client/dfs';
import { openClient } from '@rfs/client/environment';
import { HttpClient, webHdfsAddresses, webHdfsAuthority } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import type { ClientConfig } from '../../hadoop/index.js';
import { waitingForNamenodesMessage } from '../../options/index.js';
import { HdfsShellFileSystem } from './filesystems/hdfs.js';
import { LocalShellFileSystem } from './filesystems/local/files.js';
import { FileSystemRegistry } from './filesystems/registry.js';
import { WebHdfsShellFileSystem } from './filesystems/web/files.js';
import { ShellError } from './framework/errors.js';
import type { ConfigLookup } from './framework/shell.js';
import { parsePathUri } from './model/path.js';

interface Host {
  readonly workingDirectory: string;
  readonly clock: Clock;
  readonly random: Random;
  /** Immediately shows the user a notice that is not part of the result. */
  readonly printNotice: (text: string) => void;
}

/** The configuration of one run of the shell, and the filesystems that its paths name. */
export class FsShellEnvironment {
  readonly systems: FileSystemRegistry;
  readonly settings: ConfigLookup;
  private readonly clients: DfsClient[] = [];

  constructor(found: ClientConfig, host: Host, tracer?: Tracer) {
    const { config, user, credentials, defaultFs } = found;
    const { clock, random } = host;
    this.settings = (key) => config.raw(key);
    this.systems = new FileSystemRegistry(
      new LocalShellFileSystem(host.workingDirectory),
      parsePathUri(defaultFs),
      (scheme, authority) =>
        scheme === 'hdfs' ? withoutDefaultRpcPort(authority) : webHdfsAuthority(authority, config),
      (scheme, authority) => {
        if (scheme !== 'hdfs') {
          const name = webHdfsAuthority(authority, config);
          const client = new HttpClient({
            authority: name,
            config,
            user,
            credentials,
            scheme: scheme === 'webhdfs' ? 'http' : 'https',
          });
          const namenodes = webHdfsAddresses(name, config, client.scheme);
          if (namenodes === undefined)
            throw new ShellError(`Does not contain a valid host:port authority: ${authority}`);
          return new WebHdfsShellFileSystem(authority, {
            namenodes,
            client,
            settings: clientSettings(config),
            clock,
            tracer,
          });
        }
        const client = openClient(found, {
          authority,
          clock,
          random: random.fork(authority),
          tracer,
          onLongWait: () => host.printNotice(waitingForNamenodesMessage(authority)),
        });
        this.clients.push(client);
        return new HdfsShellFileSystem(authority, client);
      },
    );
  }

  close(): void {
    for (const client of this.clients) client.close();
  }
}
