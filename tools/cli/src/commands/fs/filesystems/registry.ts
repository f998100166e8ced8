import { ShellError } from '../framework/errors.js';
import type { ParsedPathUri } from '../model/path.js';
import type { ShellFileSystem } from './contract.js';

/** The schemes of HDFS: its own protocol, and WebHDFS. */
export type RemoteScheme = 'hdfs' | 'webhdfs' | 'swebhdfs';

/** Opens the filesystem `scheme://authority`. */
export type RemoteFileSystemOpener = (scheme: RemoteScheme, authority: string) => ShellFileSystem;

/** The same text for all authorities that name one filesystem. */
type CanonicalAuthority = (scheme: RemoteScheme, authority: string) => string;

/** The filesystems that one run of the shell uses. Each is opened only once. */
export class FileSystemRegistry {
  readonly local: ShellFileSystem;
  private readonly defaultName: ParsedPathUri;
  private readonly canonical: CanonicalAuthority;
  private readonly openRemote: RemoteFileSystemOpener;
  private readonly opened = new Map<string, ShellFileSystem>();

  /** @param defaultName the scheme and authority for names without a scheme (fs.defaultFS) */
  constructor(
    local: ShellFileSystem,
    defaultName: ParsedPathUri,
    canonical: CanonicalAuthority,
    openRemote: RemoteFileSystemOpener,
  ) {
    this.local = local;
    this.defaultName = defaultName;
    this.canonical = canonical;
    this.openRemote = openRemote;
  }

  get default(): ShellFileSystem {
    return this.of({ scheme: undefined, authority: undefined, path: '/' });
  }

  /** The file system that a name belongs to. */
  of(name: ParsedPathUri): ShellFileSystem {
    const scheme = name.scheme ?? this.defaultName.scheme;
    if (scheme === 'file') return this.local;
    if (scheme !== 'hdfs' && scheme !== 'webhdfs' && scheme !== 'swebhdfs')
      throw new ShellError(`No FileSystem for scheme "${scheme}"`);
    const isDefault = this.defaultName.scheme === scheme;
    const authority = name.authority || (isDefault ? this.defaultName.authority : undefined);
    if (!authority) throw new ShellError(`Incomplete HDFS URI, no host: ${name.scheme}://${name.path}`);
    const key = `${scheme}://${this.canonical(scheme, authority)}`;
    let files = this.opened.get(key);
    if (files === undefined) {
      files = this.openRemote(scheme, authority);
      this.opened.set(key, files);
    }
    return files;
  }
}
