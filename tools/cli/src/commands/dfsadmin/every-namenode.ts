import { FailureError } from '@rfs/base/failure';
import type { Terminal } from '../../terminal/index.js';
import type { DfsAdminClient, NamenodeEndpoint } from './connection.js';
import { formatJavaSocketAddress } from './text/host-names.js';
import { formatJavaException } from './text/java-exception.js';

/** A call to every namenode. The result of each one is printed, and the refusals are reported together at the end. */
interface Round {
  /** The text for a namenode that has refused. "for host:port" follows. */
  readonly refused: string;
  /** Returns the text for a namenode that has succeeded. */
  work(namenode: NamenodeEndpoint): Promise<string>;
}

/** Calls the only namenode of the filesystem, or each one of a nameservice. Throws FailureError. */
export function callEachNamenode(admin: DfsAdminClient, terminal: Terminal, { refused, work }: Round): Promise<number> {
  return forEachNamenode(admin, async (namenode, name) => {
    const where = name === undefined ? '' : ` for ${name}`;
    try {
      terminal.out(`${await work(namenode)}${where}\n`);
      return undefined;
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      if (name !== undefined) terminal.err(`${refused}${where}\n`);
      return error;
    }
  });
}

/**
 * Visits the namenodes one after the other. `name` is the address in Java's format, and undefined without a
 * nameservice. The failures that `visit` returns are thrown together at the end (MultipleIOException).
 */
export async function forEachNamenode(
  admin: DfsAdminClient,
  visit: (namenode: NamenodeEndpoint, name: string | undefined) => Promise<FailureError | undefined>,
): Promise<0> {
  const failures: FailureError[] = [];
  for (const namenode of admin.members) {
    const failed = await visit(
      namenode,
      admin.isNameservice ? await formatJavaSocketAddress(namenode.address) : undefined,
    );
    if (failed !== undefined) failures.push(failed);
  }
  const [first] = failures;
  if (first === undefined) return 0;
  if (failures.length === 1) throw first;
  const texts = failures.map(formatJavaException).join(', ');
  throw new FailureError({ code: first.failure.code, message: `${failures.length} exceptions [${texts}]` });
}
