import { type Config, namenodeOptions as options } from '@rfs/base/config';
import type { HttpAuthenticator, HttpPlugin } from '@rfs/protocol/http';
import type { ClientService } from '@rfs/protocol/service';
import { namenodeWebHdfsPlugin } from '@rfs/webhdfs/namenode';
import type { BlockManager, Datanode } from '../../blocks/index.js';
import type { NamenodeEnv } from '../../environment/index.js';

interface WebHdfsDeps {
  readonly service: ClientService;
  readonly blocks: BlockManager;
  readonly authenticator: HttpAuthenticator;
  /** The other paths that the HTTP port serves, described in OpenAPI's format. */
  readonly otherPaths: Readonly<Record<string, object>>;
  /** The advertised host:port of the RPC port. */
  readonly rpcAddress: string;
}

/** Adds WebHDFS to the HTTP port. It uses the same service as the RPC port. */
export function createWebHdfsPlugin(config: Config, env: NamenodeEnv, deps: WebHdfsDeps): HttpPlugin {
  return namenodeWebHdfsPlugin({
    service: deps.service,
    random: env.random.fork('webhdfs'),
    logger: env.log,
    defer: env.defer,
    tracer: env.tracer,
    datanodes: {
      choose: (clientAddress, holders, accepts) => {
        const chosen = deps.blocks.clients.proxyFor(clientAddress, holders, (each) => accepts(webDatanode(each)));
        return chosen && webDatanode(chosen);
      },
    },
    rpcAddress: () => deps.rpcAddress,
    defaults: { replication: config.get(options.replication), homePrefix: config.get(options.homePrefix) },
    patterns: { user: config.get(options.webUserPattern), acl: config.get(options.webAclPattern) },
    authenticator: deps.authenticator,
    alwaysByHostName: config.get(options.useDatanodeHostname),
    otherPaths: deps.otherPaths,
  });
}

function webDatanode({ registration }: Datanode) {
  const { uuid, hostName, hostNameConfigured, ipAddr, xferPort, infoPort, infoSecurePort } = registration;
  return { uuid, hostName, hostNameConfigured, ipAddress: ipAddr, transferPort: xferPort, infoPort, infoSecurePort };
}
