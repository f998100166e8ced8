import { threadId } from 'node:worker_threads';
import { StartRefused } from '@rfs/base/failure';
import type { HdfsFailure } from '../exceptions/index.js';
import { type GssContext, type GssRole, GssStepQueue, KERBEROS_MECHANISM_OID, NativeGssContext } from './context.js';
import { isTicketGrantingTicketRefused, kerberosFailure, lacksKeyVersion } from './errors.js';
import { emptyGssBuffer, GSS_S_COMPLETE, Gssapi, type GssHandle, type GssOutParameter, toGssBuffer } from './gssapi.js';
import { checkReplayCache } from './replay-cache.js';

/** Kerberos itself, for SASL, or inside SPNEGO (RFC 4178), for HTTP. */
export type GssMechanism = keyof typeof MECHANISMS;

/** A client's Kerberos credentials. */
export interface KerberosLogin {
  readonly principal: string;
  /** Begins to authenticate to the principal `service`, which must authenticate too. */
  initiate(service: string, mechanism: GssMechanism): GssContext;
  /**
   * Discards the ticket that `service` has refused, for example because it has a new key. The next authentication gets a
   * new ticket from the KDC. Returns false if the ticket cache cannot be changed.
   */
  discardTicket(service: string): Promise<boolean>;
}

/** A server's keys. */
export interface KerberosAcceptor {
  /** `*` stands for every principal of the keytab. */
  readonly principal: string;
  /** Begins to authenticate a client, with either mechanism. A token that is sent twice is refused. */
  accept(): GssContext;
}

const MECHANISMS = {
  kerberos: toGssBuffer(Buffer.from(KERBEROS_MECHANISM_OID, 'hex')),
  spnego: toGssBuffer(Buffer.from('2b0601050502', 'hex')),
};
const INITIATE = 1;
const ACCEPT = 2;
/** Mutual authentication, detection of replays and of reordering, confidentiality, integrity. */
const FLAGS = 2 | 4 | 8 | 16 | 32;

/** Servers have their own queue, because they never wait for the KDC. */
const clientSteps = new GssStepQueue();
const serverSteps = new GssStepQueue();
let knownRealm: string | undefined;

/** Where the library finds keys and keeps tickets (gss_key_value_set_desc). */
function storeOf(entries: Readonly<Record<string, string>>) {
  const elements = Object.entries(entries).map(([key, value]) => ({ key, value }));
  return { count: elements.length, elements };
}

/**
 * The keys of `principal` in a keytab. The file is read for each client, so new keys need no restart.
 * Throws StartRefused if it has none, or if accepted tickets cannot be recorded.
 */
export function acceptorFromKeytab(principal: string, keytab: string): KerberosAcceptor {
  const gss = Gssapi.load();
  const [ownKeys, allKeys] = [keysOf(gss, principal, keytab), keysOf(gss, '*', keytab)];
  checkReplayCache(gss.krb5.libraryDefault('default_rcache_name'));
  const stepWith =
    (keys: GssHandle): GssRole['step'] =>
    (handle, input, output) =>
      gss.callAsync('accept_sec_context', handle, keys, input, null, null, null, output, null, null, null);
  // Java also tries a key of another version, and keytabs for Active Directory often depend on that. MIT's library does so
  // only without a principal.
  const step: GssRole['step'] = async (handle, input, output) => {
    const status = await stepWith(ownKeys)(handle, input, output);
    if (status.major === GSS_S_COMPLETE || !lacksKeyVersion(gss.describeStatus(status))) return status;
    gss.take(output);
    Object.assign(output, emptyGssBuffer());
    return stepWith(allKeys)(handle, input, output);
  };
  const service = principal === '*' ? undefined : withRealm(principal);
  return {
    principal,
    accept: () =>
      new NativeGssContext(gss, {
        what: 'GSS initiate failed',
        queue: serverSteps,
        service,
        step,
        release: () => undefined,
      }),
  };
}

/**
 * Logs in from a keytab. The KDC is not contacted before the first connection. The tickets are in memory, and the
 * library renews them after half of their lifetime. Throws StartRefused if the keytab has no key of the principal.
 */
export function loginFromKeytab(principal: string, keytab: string): KerberosLogin {
  const gss = Gssapi.load();
  gss.call('release_cred', [keysOf(gss, principal, keytab)]);
  // A thread that gets new tickets empties the cache first, so threads must not share one.
  const ccache = `MEMORY:rfs ${principal} ${threadId}`;
  return loginOf(gss, principal, { client_keytab: `FILE:${keytab}`, ccache });
}

/**
 * Uses the ticket cache of `kinit`. It is read for each connection, so a later `kinit` takes effect.
 * @param principal whose tickets are required; by default those of the last `kinit`
 */
export function loginFromTicketCache(principal?: string): KerberosLogin | HdfsFailure {
  const gss = Gssapi.load();
  const wanted = principal === undefined ? null : gss.importName(principal);
  if (wanted === null && principal !== undefined) return kerberosFailure(principal, 'this is not a Kerberos principal');
  const name: GssOutParameter<GssHandle | null> = [null];
  const credential: GssOutParameter<GssHandle | null> = [null];
  let status = gss.call('acquire_cred_from', wanted, 0, null, INITIATE, null, credential, null, [0]);
  if (status.major === GSS_S_COMPLETE) status = gss.call('inquire_cred', credential[0], name, null, null, null);
  const cause = status.major === GSS_S_COMPLETE ? undefined : gss.describeStatus(status);
  gss.call('release_cred', credential);
  gss.call('release_name', [wanted]);
  if (cause !== undefined) return kerberosFailure('There is no valid Kerberos ticket', cause);
  return loginOf(gss, gss.takeName(name));
}

/** `default_realm` of krb5.conf; undefined if there is none. */
export function defaultRealm(): string | undefined {
  knownRealm ??= Gssapi.load().krb5.defaultRealm();
  return knownRealm;
}

/** Completes a principal with the default realm. */
export function withRealm(principal: string): string {
  return principal.includes('@') ? principal : `${principal}@${defaultRealm() ?? ''}`;
}

/** The principal of a web server, in the realm that `[domain_realm]` gives its host (KerberosUtil.getServicePrincipal). */
export function httpServicePrincipal(host: string): string {
  const realm = Gssapi.load().krb5.realmOfHost(host);
  return realm === undefined ? `HTTP/${host}` : `HTTP/${host}@${realm}`;
}

function keysOf(gss: Gssapi, principal: string, keytab: string): GssHandle {
  const name = principal === '*' ? null : gss.importName(principal);
  if (name === null && principal !== '*') {
    throw new StartRefused(`${principal} is not a Kerberos principal. Write it as name/host@REALM`);
  }
  const credential: GssOutParameter<GssHandle> = [0n];
  const store = storeOf({ keytab: `FILE:${keytab}` });
  const status = gss.call('acquire_cred_from', name, 0, null, ACCEPT, store, credential, null, [0]);
  const cause = status.major === GSS_S_COMPLETE ? undefined : gss.describeStatus(status);
  gss.call('release_name', [name]);
  if (cause === undefined) return credential[0];
  throw new StartRefused(kerberosFailure(`Cannot read the key of ${principal} from ${keytab}`, cause).message);
}

/** @param keytab absent for the library's defaults, which use the ticket cache of `kinit` */
function loginOf(gss: Gssapi, principal: string, keytab?: { client_keytab: string; ccache: string }): KerberosLogin {
  const store = keytab === undefined ? null : storeOf(keytab);
  const initiate = (service: string, mechanism: GssMechanism): GssContext => {
    const own: GssOutParameter<GssHandle | null> = [gss.importName(principal)];
    const target: GssOutParameter<GssHandle | null> = [gss.importName(service)];
    const credential: GssOutParameter<GssHandle | null> = [null];
    const step: GssRole['step'] = async (handle, input, output) => {
      if (credential[0] === null) {
        const status = await gss.callAsync(
          'acquire_cred_from',
          own[0],
          0,
          null,
          INITIATE,
          store,
          credential,
          null,
          [0],
        );
        if (status.major !== GSS_S_COMPLETE) return status;
      }
      const request = [credential[0], handle, target[0], MECHANISMS[mechanism], FLAGS, 0, null, input];
      return gss.callAsync('init_sec_context', ...request, null, output, null, null);
    };
    return new NativeGssContext(gss, {
      what: `Cannot authenticate as ${principal} to ${service}`,
      queue: clientSteps,
      step: async (handle, input, output) => {
        const status = await step(handle, input, output);
        // Credentials without a context mean that the request for the service ticket has failed.
        const isRefused = credential[0] && !handle[0] && isTicketGrantingTicketRefused(gss.describeStatus(status));
        if (!isRefused || keytab === undefined || !gss.krb5.emptyCache(keytab.ccache, principal)) return status;
        gss.call('release_cred', credential);
        return step(handle, input, output);
      },
      release: () => {
        gss.call('release_name', own);
        gss.call('release_name', target);
        gss.call('release_cred', credential);
      },
    });
  };
  const discardTicket = (service: string) =>
    clientSteps.run(async () => gss.krb5.removeTicket(keytab?.ccache, principal, service));
  return { principal, initiate, discardTicket };
}
