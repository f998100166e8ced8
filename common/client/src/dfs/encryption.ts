import { clientOptions } from '@rfs/base/config';
import { refusalError } from '@rfs/protocol/exceptions';
import type { EncryptionZoneProto, FileEncryptionInfoProto } from '@rfs/protocol/messages';
import { type FileEncryptionKey, KmsClient, type KmsClientOptions } from '../kms/index.js';
import type { NamenodeCalls } from '../namenodes/index.js';
import type { ServerDefaults } from './summaries.js';

/** Encryption zones, and the keys of their files. */
export class DfsEncryption {
  private readonly namenodes: NamenodeCalls;
  private readonly options: Omit<KmsClientOptions, 'uri'>;
  private readonly serverDefaults: () => Promise<ServerDefaults>;
  private kms: { readonly uri: string; readonly client: KmsClient } | undefined;

  constructor(
    namenodes: NamenodeCalls,
    options: Omit<KmsClientOptions, 'uri'>,
    serverDefaults: () => Promise<ServerDefaults>,
  ) {
    this.namenodes = namenodes;
    this.options = options;
    this.serverDefaults = serverDefaults;
  }

  /** The address of the KMS: the namenode's, or else this client's own (HdfsKMSUtil.getKeyProviderUri). */
  async keyProviderUri(): Promise<string | undefined> {
    const { config } = this.options;
    const fromNamenode = config.get(clientOptions.ignoresNamenodeKms)
      ? ''
      : (await this.serverDefaults()).keyProviderUri;
    return fromNamenode || config.get(clientOptions.keyProviderPath);
  }

  /** The encryption zone that contains the path. The path need not exist. */
  async zoneOf(path: string): Promise<EncryptionZoneProto | undefined> {
    return (await this.namenodes.call('getEZForPath', { src: path })).zone;
  }

  /** All zones. Only superusers may list them. */
  async *zones(): AsyncGenerator<EncryptionZoneProto, void> {
    for (let id = 0; ;) {
      const { zones, hasMore } = await this.namenodes.call('listEncryptionZones', { id });
      yield* zones;
      if (!hasMore || zones.length === 0) return;
      id = zones.at(-1)!.id;
    }
  }

  /**
   * Requests a file's key from the KMS. Keys are not cached, so a change of the KMS's ACLs applies to the next file.
   */
  async keyOf(path: string, info: FileEncryptionInfoProto): Promise<FileEncryptionKey> {
    const uri = await this.keyProviderUri();
    if (uri === undefined) {
      const text = `No KeyProvider is configured, cannot access the encrypted file ${path}`;
      throw refusalError('IOException', `${text}: set ${clientOptions.keyProviderPath.key}`);
    }
    if (this.kms?.uri !== uri) this.kms = { uri, client: new KmsClient({ ...this.options, uri }) };
    return this.kms.client.decrypt(info);
  }

  close(): void {
    this.kms?.client.close();
  }
}
