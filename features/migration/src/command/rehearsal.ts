// Finds what would prevent the namenode's start while Apache is not fenced yet. It runs the real start, so it needs no list
// of the keys, passwords and files that a namenode loads.
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Address, formatAddress } from '@rfs/base/address';
import {
  type Config,
  configFromSnapshot,
  datanodeOptions,
  flightOptions,
  namenodeOptions as options,
} from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { silentLogger } from '@rfs/base/log';
import { listenOn } from '@rfs/base/network';
import type { Feature } from '@rfs/cli/contract';
import { explainStartFailure, namenodeSettings } from '@rfs/cli/daemon';
import {
  httpAddress,
  memberPortAddress,
  type NamenodeEnv,
  nodeConfigOf,
  rpcAddress,
  serviceRpcAddress,
} from '@rfs/namenode/environment';
import { startNamenode } from '@rfs/namenode/node';
import { clusterSecretPath, nameDirectoriesOf, openClusterSecret } from '@rfs/namenode/storage';

/** Whether Apache's namenode may still hold the ports that rfs takes over from it. */
type ApacheState = 'running' | 'stopped';

/**
 * Starts and stops a namenode with these settings, but with an empty temporary file system and on free ports. Then it
 * tries the configured ports and the cluster secret. Throws StartRefused.
 */
export async function rehearseStart(
  config: Config,
  env: Omit<NamenodeEnv, 'reread'>,
  features: readonly Feature[],
  apache: ApacheState,
): Promise<void> {
  const { table } = namenodeSettings(features);
  const root = await mkdtemp(join(tmpdir(), 'rfs-rehearsal-'));
  try {
    const { facts, values } = config.snapshot();
    const overrides = Object.entries(isolatingSettings(config, root)).map(
      ([key, value]) => [key, { value, source: 'the rehearsal' }] as const,
    );
    const isolated = configFromSnapshot(table, { facts, values: new Map([...values, ...overrides]) });
    const loaded = await Promise.all(features.flatMap((each) => each.namenode?.() ?? []));
    const namenode = await startNamenode(isolated, { ...env, log: silentLogger, reread: () => isolated }, loaded);
    await namenode.close();
    await tryPorts(config, apache);
    const [directory] = nameDirectoriesOf(config) as [string];
    if (env.disk.exists(clusterSecretPath(config, directory))) openClusterSecret(config, directory, false);
  } catch (error) {
    throw new StartRefused(`the rfs namenode would not start: ${explainStartFailure(error, table, config)}`);
  } finally {
    await rm(root, { recursive: true });
  }
}

/** The settings that keep a namenode away from the cluster's state, members and clients. An empty value unsets a key. */
function isolatingSettings(config: Config, root: string): Record<string, string> {
  const onFreePort = ({ host }: Address): string => formatAddress({ host, port: 0 });
  const directories = [options.nameDirs, options.editsDirs, options.requiredDirs].map((option) => [
    option.key,
    (config.get(option) ?? []).map(({ path }) => join(root, path)).join(),
  ]);
  const unset = [
    options.store,
    options.secretFile,
    options.federationRoot,
    options.memberAddress,
    options.serviceAddress,
    options.auxiliaryPorts,
    options.allowFormat,
    datanodeOptions.dataDirs,
  ];
  return {
    ...Object.fromEntries([...directories, ...unset.map(({ key }) => [key, ''])]),
    'rfs.backup.dir': '',
    [options.peers.key]: onFreePort(rpcAddress(config)),
    [options.namenodeRpcAddress.key]: onFreePort(rpcAddress(config)),
    [options.namenodeHttpAddress.key]: onFreePort(httpAddress(config, 'http')),
    [options.namenodeHttpsAddress.key]: onFreePort(httpAddress(config, 'https')),
  };
}

async function tryPorts(config: Config, apache: ApacheState): Promise<void> {
  const bound = ({ bindHost, port }: ReturnType<typeof rpcAddress>): Address => ({ host: bindHost, port });
  const rpc = bound(rpcAddress(config));
  const policy = config.get(options.httpPolicy);
  const takenOver = [
    rpc,
    serviceRpcAddress(config),
    ...(config.get(options.auxiliaryPorts) ?? []).map((port) => ({ ...rpc, port })),
    policy === 'HTTPS_ONLY' ? undefined : bound(httpAddress(config, 'http')),
    policy === 'HTTP_ONLY' ? undefined : bound(httpAddress(config, 'https')),
  ];
  // A single namenode takes a free member port if its default one is in use.
  const needsMemberPort = config.get(options.memberAddress) !== undefined || !nodeConfigOf(config).isAlone;
  const added = [
    needsMemberPort ? bound(memberPortAddress(config)) : undefined,
    config.get(flightOptions.flightAddress),
  ];
  // All are open at once, so that two settings with one port are found.
  const open: { close(): void }[] = [];
  try {
    for (const address of [...takenOver, ...added].filter((each) => each !== undefined)) {
      await listenOn(
        createServer((socket) => socket.destroy()),
        address,
      ).then(
        (port) => open.push(port),
        (error: NodeJS.ErrnoException) => {
          const isHeldByApache = error.code === 'EADDRINUSE' && apache === 'running' && takenOver.includes(address);
          if (!isHeldByApache) throw error;
        },
      );
    }
  } finally {
    for (const port of open) port.close();
  }
}
