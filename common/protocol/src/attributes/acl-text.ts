import { type Failure, isFailure } from '@rfs/base/failure';
import { type ExceptionCode, failure } from '../exceptions/index.js';
import { type AclEntry, AclScope } from './acl.js';

/** The texts of FsAction.SYMBOL, indexed by the access bits. */
const SYMBOLS = ['---', '--x', '-w-', '-wx', 'r--', 'r-x', 'rw-', 'rwx'];
/** The names of entry types, indexed by the numbers of AclEntryType. */
const TYPES = ['user', 'group', 'mask', 'other'];

/** The text of an entry, such as "default:user:ann:r-x" (AclEntry.toStringStable). */
export function formatAclEntry({ scope, type, name, access }: AclEntry): string {
  return `${scope === AclScope.DEFAULT ? 'default:' : ''}${TYPES[type]}:${name}:${SYMBOLS[access]}`;
}

/**
 * Parses entries separated by commas. They have access bits, except when they only name entries to remove
 * (AclEntry.parseAclSpec).
 */
export function parseAclSpec(spec: string, withAccess: boolean): AclEntry[] | Failure<ExceptionCode> {
  const entries: AclEntry[] = [];
  for (const text of spec.split(',')) {
    if (text === '') continue;
    const entry = parseAclEntry(text, withAccess);
    if (isFailure(entry)) return entry;
    entries.push(entry);
  }
  return entries;
}

function parseAclEntry(text: string, withAccess: boolean): AclEntry | Failure<ExceptionCode> {
  const refuse = (why: string): Failure<ExceptionCode> => failure('HadoopIllegalArgumentException', `${why}${text}`);
  const parts = text.split(':');
  // Java's split drops empty parts at the end.
  while (parts.at(-1) === '') parts.pop();
  const scope = parts[0] === 'default' ? AclScope.DEFAULT : AclScope.ACCESS;
  if (scope === AclScope.DEFAULT) parts.shift();
  const [kind, name = '', symbol] = parts;
  if (kind === undefined) return refuse('Invalid <aclSpec> : ');
  const type = TYPES.indexOf(kind.toLowerCase());
  if (type < 0) return refuse('Invalid type of acl in <aclSpec> :');
  if (parts.length > (withAccess ? 3 : 2) || (withAccess && symbol === undefined))
    return refuse('Invalid <aclSpec> : ');
  const access = withAccess ? SYMBOLS.indexOf(symbol as string) : 0;
  if (access < 0) return refuse('Invalid permission in <aclSpec> : ');
  return { scope, type, access, name };
}
