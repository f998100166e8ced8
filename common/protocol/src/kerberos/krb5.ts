export type Koffi = typeof import('koffi');
type Library = ReturnType<Koffi['load']>;

/** The functions of krb5.h, with their result and without their first argument, the context. */
const FUNCTIONS = {
  get_default_realm: ['int', '_Out_ void **'],
  free_default_realm: ['void', 'void *'],
  get_host_realm: ['int', 'const char *, _Out_ void **'],
  free_host_realm: ['int', 'void *'],
  get_profile: ['int', '_Out_ void **'],
  parse_name: ['int', 'const char *, _Out_ void **'],
  free_principal: ['void', 'void *'],
  cc_default: ['int', '_Out_ void **'],
  cc_resolve: ['int', 'const char *, _Out_ void **'],
  cc_initialize: ['int', 'void *, void *'],
  cc_remove_cred: ['int', 'void *, int32_t, krb5_creds *'],
  cc_close: ['int', 'void *'],
};
type FunctionName = keyof typeof FUNCTIONS;
type FunctionWithoutContext = 'init_context' | 'free_context' | 'get_string' | 'release_string' | 'release_profile';

/** Calls in one krb5_context. */
interface Scope {
  /** Returns whether the function has succeeded. */
  call(name: FunctionName, ...args: unknown[]): boolean;
  /** Returns the result of the function `name`, or null if it fails. `free` is called at the end of the scope. */
  open(name: FunctionName, free: FunctionName, ...args: unknown[]): bigint | null;
}

/** More than the size of the fields of krb5_creds after the two principals. They stay zero. */
const OTHER_FIELDS_BYTES = 256;

/** The calls of MIT's Kerberos library for which GSSAPI has no equivalent. None of them contacts the KDC. */
export class Krb5 {
  private readonly koffi: Koffi;
  private readonly functions: Record<FunctionName | FunctionWithoutContext, ReturnType<Library['func']>>;

  constructor(koffi: Koffi, library: Library) {
    this.koffi = koffi;
    const others = koffi.array('uint8_t', OTHER_FIELDS_BYTES);
    koffi.struct('krb5_creds', { magic: 'int32_t', client: 'void *', server: 'void *', others });
    const declared = Object.entries(FUNCTIONS).map(([name, [result, parameters]]) => [
      name,
      library.func(`${result} krb5_${name}(void *, ${parameters})`),
    ]);
    this.functions = {
      ...Object.fromEntries(declared),
      init_context: library.func('int krb5_init_context(_Out_ void **)'),
      free_context: library.func('void krb5_free_context(void *)'),
      get_string: library.func(
        'long profile_get_string(void *, const char *, const char *, void *, void *, _Out_ void **)',
      ),
      release_string: library.func('void profile_release_string(void *)'),
      release_profile: library.func('void profile_release(void *)'),
    };
  }

  /** `default_realm` of krb5.conf; undefined if there is none. */
  defaultRealm(): string | undefined {
    return this.inScope(undefined, ({ open }) => {
      const realm = open('get_default_realm', 'free_default_realm');
      return realm ? (this.koffi.decode(realm, 'char', -1) as string) : undefined;
    });
  }

  /** A value in `[libdefaults]` of krb5.conf; undefined if there is none. */
  libraryDefault(name: string): string | undefined {
    const { functions, koffi } = this;
    return this.inScope(undefined, ({ call }) => {
      const [profile, value] = [[null], [null]];
      if (!call('get_profile', profile)) return undefined;
      functions.get_string(profile[0], 'libdefaults', name, null, null, value);
      const text = value[0] ? (koffi.decode(value[0], 'char', -1) as string) : undefined;
      functions.release_string(value[0]);
      functions.release_profile(profile[0]);
      return text;
    });
  }

  /** The realm of a host in `[domain_realm]` of krb5.conf; undefined if it has none there. */
  realmOfHost(host: string): string | undefined {
    return this.inScope(undefined, ({ open }) => {
      const realms = open('get_host_realm', 'free_host_realm', host);
      // Without an entry, the first realm is the empty name that asks the KDC for a referral.
      return (realms && (this.koffi.decode(realms, 'const char *') as string | null)) || undefined;
    });
  }

  /**
   * Removes the ticket of `principal` for `service`. Returns false if the cache cannot be changed.
   * @param cacheName undefined for the cache of `kinit`
   */
  removeTicket(cacheName: string | undefined, principal: string, service: string): boolean {
    return this.inScope(false, ({ call, open }) => {
      const cache =
        cacheName === undefined ? open('cc_default', 'cc_close') : open('cc_resolve', 'cc_close', cacheName);
      const [client, server] = [principal, service].map((name) => open('parse_name', 'free_principal', name));
      const ticket = { magic: 0, client, server, others: new Uint8Array(OTHER_FIELDS_BYTES) };
      return Boolean(cache && client && server) && call('cc_remove_cred', cache, 0, ticket);
    });
  }

  /** Removes all tickets from a cache of `principal`. Returns false if the cache cannot be changed. */
  emptyCache(cacheName: string, principal: string): boolean {
    return this.inScope(false, ({ call, open }) => {
      const cache = open('cc_resolve', 'cc_close', cacheName);
      const client = open('parse_name', 'free_principal', principal);
      return Boolean(cache && client) && call('cc_initialize', cache, client);
    });
  }

  /** @param withoutContext the result if krb5.conf cannot be read */
  private inScope<T>(withoutContext: T, use: (scope: Scope) => T): T {
    const { functions } = this;
    const context = [null];
    if (functions.init_context(context) !== 0) return withoutContext;
    const opened: [FunctionName, bigint | null][] = [];
    const call: Scope['call'] = (name, ...args) => functions[name](context[0], ...args) === 0;
    const open: Scope['open'] = (name, free, ...args) => {
      const result: [bigint | null] = [null];
      if (!call(name, ...args, result)) return null;
      opened.push([free, result[0]]);
      return result[0];
    };
    try {
      return use({ call, open });
    } finally {
      for (const [free, handle] of opened) call(free, handle);
      functions.free_context(context[0]);
    }
  }
}
