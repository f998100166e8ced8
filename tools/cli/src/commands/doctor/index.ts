import { formatAddress, parseAddress } from '@rfs/base/address';
import { pushAll } from '@rfs/base/collections';
import { clientOptions } from '@rfs/base/config';
import { systemClock, systemRandom, unrefClock } from '@rfs/base/system';
import { openClient } from '@rfs/client/environment';
import { HttpClient } from '@rfs/client/http';
import { namenodesOf } from '@rfs/client/namenodes';
import type { Command } from '../../contract/index.js';
import { type Finding, unknown } from '../../contract/index.js';
import { clientConfig, locate, takeGeneric } from '../../hadoop/index.js';
import { refuse, UsageError } from '../../options/index.js';
import { deferringSignals } from '../../terminal/index.js';
import { Admin } from '../dfsadmin/index.js';
import { GroupAdmin } from '../haadmin/index.js';
import { checkBlocks } from './blocks.js';
import { checkCaching } from './caching.js';
import { checkCertificate, checkShownCertificates } from './certificate.js';
import { checkChanges } from './changes.js';
import { checkCluster, datanodesOf, httpsPortsOf } from './cluster.js';
import { checkErasureCoding, EC_OPTIONS } from './erasure-coding.js';
import { checkFederation } from './federation.js';
import { checkKerberos } from './kerberos.js';
import { checkKms } from './kms.js';
import { checkMachine, DIRECTORIES } from './machine.js';
import { checkDatanodeNames, checkNames, systemNetwork } from './names.js';
import { sampleOf } from './probes.js';
import { checkRaftGroups } from './raft-groups.js';
import { checkMembers } from './releases.js';
import { checkReplicaTrash } from './replica-trash.js';
import { checkS3, S3_OPTIONS } from './s3.js';
import { checkSettings } from './settings.js';
import { checkThrottles } from './throttles.js';
import { checkWorkers } from './workers.js';

const USAGE = `Usage: rfs doctor [--conf DIRECTORY] [--json]

Checks the configuration, this machine (host names, disks, limits) and, if it is running, the cluster. Each problem is
reported with a remedy. The command sends a write through each namenode, and writes and reads a block on up to 20
datanodes, in a temporary directory. A check that cannot run is reported as unknown.
The exit code is 1 if a problem needs immediate attention, or if the availability of the data cannot be determined.
`;

const MARKS = { fine: 'ok     ', unknown: 'unknown', advice: 'advice ', error: 'ERROR  ' };

/** `rfs doctor`: looks for problems and says what to do. */
export const doctor: Command = {
  async run(args, context) {
    const { terminal } = context;
    try {
      const generic = takeGeneric(args);
      const parsed = generic.rest.filter((word) => word !== '--json');
      if (['-h', '-help', '--help'].includes(parsed[0] ?? '')) {
        terminal.out(USAGE);
        return 0;
      }
      if (parsed.length > 0) throw new UsageError(`unexpected argument ${parsed[0]}; see rfs doctor --help`);
      const isJson = generic.json || args.includes('--json');
      const all: Finding[] = [];
      const report = (found: readonly Finding[]): void => {
        pushAll(all, found);
        if (!isJson) terminal.out(found.map(lineOf).join(''));
      };
      const { found, usable } = checkSettings(generic, context);
      report(found);
      if (usable) {
        const client = clientConfig(generic, context, { ...DIRECTORIES, ...EC_OPTIONS, ...S3_OPTIONS });
        const { config, user, defaultFs, credentials } = client;
        const { authority } = locate('/', defaultFs, '/');
        const authorities = [authority, ...(config.get(clientOptions.nameservices) ?? [])];
        const nameservices = authorities.map((each) => namenodesOf(each, config));
        report(await checkNames(nameservices.flat(), systemNetwork, systemClock));
        report(await checkMachine(config, systemClock));
        if (credentials.certificate) report(checkCertificate(credentials.certificate, systemClock.nowMs()));
        report(await checkKerberos(clientConfig(generic, context), namenodesOf(authority, config)));
        const groupAt = (rpc?: string) => new GroupAdmin(generic, context, rpc);
        const checkWrites = async () => {
          const namenodes = groups.answering.flatMap((rpc) => parseAddress(rpc) ?? []);
          const changes = await checkChanges(namenodes, client, systemClock);
          const properties = { ...generic.properties, [clientOptions.blockWriteRetries.key]: '0' };
          // A probe that has timed out may still wait for its datanode, which must not keep the process alive.
          const options = { authority, unref: true, clock: unrefClock };
          const writer = openClient(clientConfig({ ...generic, properties }, context), options);
          const blocks = await deferringSignals(
            () => checkBlocks(datanodes, { client: writer, clock: systemClock, random: systemRandom() }),
            () => terminal.err('rfs doctor: stopping as soon as the temporary files are deleted\n'),
          );
          return [...changes, ...blocks];
        };
        const requestFromLeader = async (isInSafeMode: boolean) => [
          ...(isInSafeMode
            ? [unknown('The write and block checks were skipped because of safe mode.')]
            : await checkWrites()),
          ...(await checkMembers(new Admin(generic, context), groupAt, systemClock)),
          ...(await checkFederation(new Admin(generic, context), systemClock)),
          ...(await checkReplicaTrash(new Admin(generic, context), systemClock)),
          ...(await checkErasureCoding(new Admin(generic, context), config, systemClock)),
          ...(await checkCaching(new Admin(generic, context), systemClock)),
          ...(await checkKms(new Admin(generic, context), client, systemClock)),
          ...(
            await Promise.all(
              context.features.map(({ check }) => check?.(openClient(client, { authority }), systemClock) ?? []),
            )
          ).flat(),
          ...(await checkThrottles({ authority, http })),
          ...(await checkWorkers(authority, http, systemClock.nowMs())),
        ];
        const http = new HttpClient({ authority, config, user, credentials });
        const groups = await checkRaftGroups(
          groupAt(),
          nameservices.map((each) => each.map(formatAddress)),
        );
        report(groups.found);
        const datanodes = await datanodesOf(authority, http);
        const connectsByName = config.get(clientOptions.useDatanodeHostname);
        report(
          await checkDatanodeNames(sampleOf(datanodes, systemRandom()), connectsByName, systemNetwork, systemClock),
        );
        report(await checkCluster(authority, http, systemClock, requestFromLeader));
        report(await checkS3(config, http, systemClock.nowMs()));
        report(await checkShownCertificates(await httpsPortsOf(authority, http), systemClock.nowMs()));
      }
      if (isJson) terminal.out(`${JSON.stringify(all)}\n`);
      return all.some(({ level }) => level === 'error') ? 1 : 0;
    } catch (error) {
      return refuse('rfs doctor', error, terminal);
    }
  },
};

function lineOf({ level, text, next }: Finding): string {
  return `${MARKS[level]}  ${text}\n${next === undefined ? '' : `${next.replace(/^/gm, '         ')}\n`}`;
}
