import type { ShellSnapshotApi } from '../contract.js';
import type { WebHdfsTransport } from './transport.js';

/** Snapshots through WebHDFS. */
export class WebHdfsSnapshots implements ShellSnapshotApi {
  private readonly calls: WebHdfsTransport;

  constructor(calls: WebHdfsTransport) {
    this.calls = calls;
  }

  async create(directory: string, name?: string): Promise<string> {
    const parameters = { snapshotname: name };
    const { Path } = await this.calls.json<{ readonly Path: string }>('PUT', 'CREATESNAPSHOT', directory, parameters);
    return Path;
  }

  async rename(directory: string, oldName: string, newName: string): Promise<void> {
    await this.calls.json('PUT', 'RENAMESNAPSHOT', directory, { oldsnapshotname: oldName, snapshotname: newName });
  }

  async remove(directory: string, name: string): Promise<void> {
    await this.calls.json('DELETE', 'DELETESNAPSHOT', directory, { snapshotname: name });
  }
}
