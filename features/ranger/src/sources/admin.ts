import { type DocumentKind, JsonObjectReader, RangerDocumentError } from '../policies/index.js';
import { type ActiveDocument, MAX_DOCUMENT_BYTES, type PolicySource } from './source.js';

export interface RangerAdminSettings {
  /** Instances of one Ranger Admin. */
  readonly urls: readonly URL[];
  readonly service: string;
  readonly clusterName: string;
  readonly hostName: string;
  /** Whether `fetch` authenticates. Ranger Admin has separate URL paths for authenticated requests. */
  readonly logsIn: boolean;
  /** Must follow no redirect. */
  readonly fetch: (url: URL, init: RequestInit) => Promise<Response>;
}

/** For each kind of document: the path around `secure/`, the parameter for the known version, and the field with it. */
const DOWNLOADS: Record<DocumentKind, readonly [string, string, string, string]> = {
  policies: ['plugins', 'policies/download', 'lastKnownVersion', 'policyVersion'],
  roles: ['roles', 'download', 'lastKnownRoleVersion', 'roleVersion'],
  tags: ['tags', 'download', 'lastKnownVersion', 'tagVersion'],
  users: ['xusers', 'download', 'lastKnownUserStoreVersion', 'userStoreVersion'],
};
/** The setting of a service in Ranger that lists who, besides administrators, may download each kind of document. */
const PERMITTED_USERS: Record<DocumentKind, string> = {
  policies: 'policy.download.auth.users',
  roles: 'policy.download.auth.users',
  tags: 'tag.download.auth.users',
  users: 'userstore.download.auth.users',
};
const NOT_MODIFIED = 304;
const FORBIDDEN = 403;
const NOT_FOUND = 404;

/** Downloads documents from Ranger Admin, as RangerAdminRESTClient does. It never requests deltas. */
export class RangerAdminPolicySource implements PolicySource {
  readonly name: string;
  private readonly settings: RangerAdminSettings;
  /** The instance that is tried first. It changes after each error. */
  private current = 0;

  constructor(settings: RangerAdminSettings) {
    this.settings = settings;
    this.name = `the service ${settings.service} of Ranger Admin at ${settings.urls.map(({ origin }) => origin).join(', ')}`;
  }

  async read(kind: DocumentKind, active: ActiveDocument | undefined, signal: AbortSignal): Promise<JsonObjectReader> {
    const { urls } = this.settings;
    const reasons: string[] = [];
    while (reasons.length < urls.length) {
      const base = urls[this.current] as URL;
      try {
        return await this.download(base, kind, active, signal);
      } catch (error) {
        const { message, cause } = error as Error;
        reasons.push(`${base.origin}: ${cause instanceof Error ? cause.message : message}`);
        this.current = (this.current + 1) % urls.length;
        if (signal.aborted) break;
      }
    }
    throw new RangerDocumentError(`the ${kind} cannot be downloaded from ${reasons.join('; ')}`);
  }

  private adviceFor(status: number, kind: DocumentKind): string {
    const { service, logsIn } = this.settings;
    if (status === NOT_FOUND) return `. Check the URL, and that Ranger has a service named ${service}`;
    if (status !== FORBIDDEN || !logsIn) return '';
    return (
      `. In Ranger, add the namenode's user to ${PERMITTED_USERS[kind]} of the service ${service}. ` +
      "With Kerberos, Ranger's own auth_to_local names that user, by default after the first part of the principal"
    );
  }

  private async download(
    base: URL,
    kind: DocumentKind,
    active: ActiveDocument | undefined,
    signal: AbortSignal,
  ): Promise<JsonObjectReader> {
    const { service, clusterName, hostName, logsIn } = this.settings;
    const [area, action, parameter, field] = DOWNLOADS[kind];
    const path = `service/${area}/${logsIn ? 'secure/' : ''}${action}/${encodeURIComponent(service)}`;
    const url = new URL(`${base.pathname.replace(/\/$/, '')}/${path}`, base.origin);
    url.search = String(
      new URLSearchParams({
        [parameter]: String(active?.document.number(field, -1) ?? -1),
        lastActivationTime: String(active?.activatedMs ?? 0),
        pluginId: `hdfs@${hostName}-${service}`,
        clusterName,
        supportsPolicyDeltas: 'false',
        supportsTagDeltas: 'false',
      }),
    );
    const response = await this.settings.fetch(url, { headers: { accept: 'application/json' }, signal });
    if (response.status !== 200) {
      await response.body?.cancel();
      if (response.status === NOT_MODIFIED && active !== undefined) return active.document;
      throw new RangerDocumentError(
        `the response has status ${response.status}${this.adviceFor(response.status, kind)}`,
      );
    }
    const document = JsonObjectReader.parse(await readBody(response), 'the response');
    if (kind === 'policies' && (document.text('serviceName') !== service || !document.has(field))) {
      throw document.error(`is not a version of the policies of the service ${service}`);
    }
    return document;
  }
}

async function readBody({ body }: Response): Promise<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  let bytes = 0;
  for await (const piece of body ?? []) {
    bytes += piece.length;
    if (bytes > MAX_DOCUMENT_BYTES)
      throw new RangerDocumentError(`the response is larger than ${MAX_DOCUMENT_BYTES} bytes`);
    text += decoder.decode(piece, { stream: true });
  }
  return text + decoder.decode();
}
