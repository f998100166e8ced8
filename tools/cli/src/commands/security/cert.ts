import { join, resolve } from 'node:path';
import { CertificateAuthority } from '@rfs/base/certificates';
import { systemClock } from '@rfs/base/system';
import yargs from 'yargs';
import type { Command } from '../../contract/index.js';
import { parseOptions, reportCommandError, UsageError, unwrapParagraphs } from '../../options/index.js';

const HELP = `rfs cert DIRECTORY MEMBER...

Issues the certificates of a secure cluster. A MEMBER is a machine or an administrator: a name, followed by comma-separated
alternative names and addresses, such as node1,node1.example.com,10.0.0.1. Its files are written to DIRECTORY/NAME. Copy that
directory to the machine, and set rfs.tls.directory to it. Anyone who can read such a directory can act as any user.

The first run creates the CA in DIRECTORY/ca. Keep that directory safe and off the cluster. Later runs use the CA to add
members and to renew certificates. Daemons reload renewed certificates without a restart.`;

const HOST = /^(\*\.)?[\w:][\w.:-]*$/;

/** `rfs cert`: makes a CA and the certificates of a cluster's members. */
export const certCommand: Command = {
  async run(args, { terminal, workingDirectory }) {
    const parser = yargs([])
      .parserConfiguration({ 'parse-positional-numbers': false })
      .usage(unwrapParagraphs(HELP))
      .option('json', { type: 'boolean', default: false, describe: 'print one line of JSON for each member' });
    const parsed = await parseOptions('rfs cert', parser, args, terminal);
    if (typeof parsed === 'number') return parsed;
    try {
      const [base, ...members] = (parsed as unknown as { readonly _: readonly unknown[] })._.map(String);
      if (base === undefined || members.length === 0) throw new UsageError('expected: rfs cert DIRECTORY MEMBER...');
      const all = members.map((member) => member.split(','));
      const wrong = all.find((hosts) => hosts[0] === 'ca' || !hosts.every((host) => HOST.test(host)));
      if (wrong !== undefined) throw new UsageError(`"${wrong}" is not a valid list of member names`);
      const ca = resolve(workingDirectory, base, 'ca');
      const authority = await CertificateAuthority.open(ca, systemClock);
      if (authority.isNew)
        terminal.err(
          `Created a new CA in ${ca}. Members with certificates from an older CA will reject the new certificates.\n`,
        );
      for (const hosts of all) {
        const directory = join(resolve(workingDirectory, base), hosts[0] as string);
        const expires = (await authority.issue(directory, hosts)).toISOString();
        const text = `${directory} is valid for ${hosts.join(', ')} until ${expires.slice(0, 10)}`;
        terminal.out(`${parsed.json ? JSON.stringify({ directory, hosts, expires }) : text}\n`);
      }
      return 0;
    } catch (error) {
      const { path, message } = error as NodeJS.ErrnoException;
      const next = 'Use a DIRECTORY that you can read and write';
      return reportCommandError('cert', path === undefined ? error : new UsageError(`${message}. ${next}`), terminal);
    }
  },
};
