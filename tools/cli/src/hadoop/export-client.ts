import { HttpClient, type NamenodeHttpContext } from '@rfs/client/http';
import { clientSettings } from '@rfs/client/settings';
import type { CommandContext } from '../contract/index.js';
import type { GenericOptions } from '../generic-options.js';
import { clientConfig } from './client-config.js';
import { resolveAuthorityAndPath } from './locate.js';

/** Finds the filesystem for a path or URI in the client's configuration. Returns the absolute path there, too. */
export function openMetadataExportClient(
  generic: GenericOptions,
  context: CommandContext,
  wanted: string,
): { readonly client: NamenodeHttpContext; readonly path: string } {
  const { config, user, credentials, defaultFs } = clientConfig(generic, context);
  const { authority, path } = resolveAuthorityAndPath(
    wanted,
    defaultFs,
    `${clientSettings(config).homePrefix}/${user}`,
  );
  return { client: { authority, http: new HttpClient({ authority, config, user, credentials }) }, path };
}
