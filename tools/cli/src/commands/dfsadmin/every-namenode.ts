import type { Address } from '@rfs/base/config';
import { FailureError } from '@rfs/base/failure';
import type { Terminal } from '../../terminal/index.js';
import type { DfsAdminClient, NamenodeEndpoint } from './connection.js';
import { resolveHostAddress } from './text/host-names.js';

/** A call to every namenode. The result of each one is printed, and the refusals are reported together at the end. */
interface Round {
  /** The text for a namenode that has refused. "for host:port" follows. */
  readonly refused: string;
  /** The text before the namenode's address; " for " by default. */
  readonly link?: string;
  /** Returns the text for a namenode that has succeeded. */
  work(namenode: NamenodeEndpoint): Promise<string>;
}

/** Calls the only namenode of the filesystem, or each one of a nameservice. Throws FailureError. */
export async function callEachNamenode(
  admin: DfsAdminClient,
  terminal: Terminal,
  { refused, work, link = ' for ' }: Round,
): Promise<number> {
  const refusals: FailureError[] = [];
  for (const namenode of admin.members) {
    const where = admin.isNameservice ? `${link}${await addressText(namenode.address)}` : '';
    try {
      terminal.out(`${await work(namenode)}${where}\n`);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      if (admin.isNameservice) terminal.err(`${refused}${where}\n`);
      refusals.push(error);
    }
  }
  const [first] = refusals;
  if (first === undefined) return 0;
  if (refusals.length === 1) throw first;
  const texts = refusals.map(({ message }) => message).join(', ');
  throw new FailureError({ code: first.failure.code, message: `${refusals.length} exceptions [${texts}]` });
}

/**
 * Java's format of an address with its name, "host/10.0.0.1:8020". For an unknown name, the address is "<unresolved>".
 */
async function addressText({ host, port }: Address): Promise<string> {
  const address = await resolveHostAddress(host);
  return `${address === host ? '' : host}/${address ?? '<unresolved>'}:${port}`;
}
