import { formatAddress, parseAddress } from '../address/index.js';

/** What the URL of a remote store says. */
export type ParsedStoreUrl = TikvLocation | PostgresLocation;

export interface TikvLocation {
  readonly engine: 'tikv';
  /** `host:port` of members of PD. */
  readonly pd: readonly string[];
  /** Several namespaces can share a store, each with its own name. */
  readonly name: string;
  /** Paths of PEM files. */
  readonly tls:
    | { readonly ca: string; readonly cert: string | undefined; readonly key: string | undefined }
    | undefined;
}

export interface PostgresLocation {
  readonly engine: 'postgres';
  /** As libpq and the package `pg` understand it. */
  readonly url: string;
  readonly table: string;
}

const PD_PORT = 2379;
const NAME = /^[a-z_][a-z0-9_]{0,62}$/;

/**
 * Parses `tikv://PD1,PD2/NAME[?ca=FILE[&cert=FILE&key=FILE]]` or `postgres://USER:PASSWORD@HOST/DATABASE[?table=NAME]`.
 * Undefined for anything else.
 */
export function parseStoreUrl(text: string): ParsedStoreUrl | undefined {
  return /^postgres(ql)?:\/\//.test(text) ? parsePostgres(text) : parseTikv(text);
}

/** The files with the CAs and with the client certificate that a store's URL names, if any. */
export function storeCertificatePaths(text: string): Partial<Record<'ca' | 'cert', string | undefined>> {
  const location = parseStoreUrl(text);
  if (location?.engine !== 'postgres') return location?.tls ?? {};
  const { sslrootcert: ca, sslcert: cert } = Object.fromEntries(new URL(location.url).searchParams);
  return { ca, cert };
}

function parsePostgres(url: string): PostgresLocation | undefined {
  if (!URL.canParse(url)) return undefined;
  const { searchParams, pathname, hash } = new URL(url);
  // A password with an unescaped / or # would be parsed as other URL components, which error messages show.
  if (pathname.includes('@') || hash !== '') return undefined;
  const table = searchParams.get('table') ?? 'rfs_namespace';
  return NAME.test(table) ? { engine: 'postgres', url, table } : undefined;
}

/** What an operator must know about the store with this URL, whose password may be hidden; undefined for most. */
export function remoteStoreWarning(url: string): string | undefined {
  if (!url.startsWith('tikv://')) return undefined;
  return 'The TiKV engine is experimental: it was tested only against a mock of TiKV, and may change in any release';
}

function parseTikv(url: string): TikvLocation | undefined {
  const [, hosts = '', name = '', query] = /^tikv:\/\/([^/]+)\/([^?]+)(?:\?(.*))?$/.exec(url) ?? [];
  const pd = hosts.split(',').map((host) => parseAddress(host, PD_PORT));
  const { ca, cert, key, ...unknown } = Object.fromEntries(new URLSearchParams(query));
  const isTlsWhole = cert === undefined ? key === undefined : key !== undefined && ca !== undefined;
  if (!NAME.test(name) || !isTlsWhole || Object.keys(unknown).length > 0) return undefined;
  if (!pd.every((address) => address !== undefined)) return undefined;
  return { engine: 'tikv', pd: pd.map(formatAddress), name, tls: ca === undefined ? undefined : { ca, cert, key } };
}
