import { type ExportClient, HttpClient } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import { clientConfig, type GenericOptions, locate } from '../../hadoop/index.js';
import type { CommandContext } from '../../terminal/index.js';

/** Finds the filesystem for a path or URI in the client's configuration. Returns the absolute path there, too. */
export function exportClient(
  generic: GenericOptions,
  context: CommandContext,
  wanted: string,
): { readonly client: ExportClient; readonly path: string } {
  const { config, user, credentials, defaultFs } = clientConfig(generic, context);
  const { authority, path } = locate(wanted, defaultFs, `${clientSettings(config).homePrefix}/${user}`);
  return { client: { authority, http: new HttpClient({ authority, config, user, credentials }) }, path };
}
