import { ShellError } from '../command/errors.js';
import type { Name } from '../model/name.js';
import type { ShellFiles } from './contract.js';

/** The schemes of HDFS: its own protocol, and WebHDFS. */
export type RemoteScheme = 'hdfs' | 'webhdfs' | 'swebhdfs';

/** Opens the filesystem `scheme://authority`. */
export type OpenRemote = (scheme: RemoteScheme, authority: string) => ShellFiles;

/** The filesystems that one run of the shell uses. Each is opened only once. */
export class FileSystems {
  readonly local: ShellFiles;
  private readonly defaultName: Name;
  private readonly openRemote: OpenRemote;
  private readonly opened = new Map<string, ShellFiles>();

  /** @param defaultName the scheme and authority for names without a scheme (fs.defaultFS) */
  constructor(local: ShellFiles, defaultName: Name, openRemote: OpenRemote) {
    this.local = local;
    this.defaultName = defaultName;
    this.openRemote = openRemote;
  }

  get default(): ShellFiles {
    return this.of({ scheme: undefined, authority: undefined, path: '/' });
  }

  /** The file system that a name belongs to. */
  of(name: Name): ShellFiles {
    const scheme = name.scheme ?? this.defaultName.scheme;
    if (scheme === 'file') return this.local;
    if (scheme !== 'hdfs' && scheme !== 'webhdfs' && scheme !== 'swebhdfs')
      throw new ShellError(`No FileSystem for scheme "${scheme}"`);
    const isDefault = this.defaultName.scheme === scheme;
    const authority = name.authority || (isDefault ? this.defaultName.authority : undefined);
    if (!authority) throw new ShellError(`Incomplete HDFS URI, no host: ${name.scheme}://${name.path}`);
    const key = `${scheme}://${authority}`;
    let files = this.opened.get(key);
    if (files === undefined) {
      files = this.openRemote(scheme, authority);
      this.opened.set(key, files);
    }
    return files;
  }
}
