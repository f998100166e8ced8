import { type ExportClient, HttpClient } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import type { CommandContext } from '../contract/index.js';
import type { GenericOptions } from '../generic-options.js';
import { clientConfig } from './client-config.js';
import { locate } from './locate.js';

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
