import { StartRefused } from '@rfs/base/failure';
import { loadKoffi } from '@rfs/base/system';
import { type Koffi, Krb5 } from './krb5.js';

/** A pointer that the library owns. */
export type GssHandle = bigint;
/** An argument into which the library writes. */
export type GssOutParameter<T> = [T];
/** gss_buffer_desc and gss_OID_desc, as arguments and as results. */
export interface GssBuffer {
  readonly length: number;
  readonly value: Uint8Array | GssHandle | null;
}

type NativeFunction = ReturnType<ReturnType<Koffi['load']>['func']>;

const LIBRARIES = ['libgssapi_krb5.so.2', '/opt/homebrew/opt/krb5/lib/libgssapi_krb5.dylib'];

/** The functions of RFC 2744 and MIT's credential store extension, without their first argument, the minor status. */
const FUNCTIONS = {
  import_name: 'gss_buffer *, gss_oid *, _Out_ void **',
  display_name: 'void *, _Out_ gss_buffer *, void *',
  release_name: '_Inout_ void **',
  acquire_cred_from: 'void *, uint32_t, void *, int, gss_store *, _Out_ void **, void *, _Out_ uint32_t *',
  inquire_cred: 'void *, _Out_ void **, void *, void *, void *',
  release_cred: '_Inout_ void **',
  init_sec_context:
    'void *, _Inout_ void **, void *, gss_oid *, uint32_t, uint32_t, void *, gss_buffer *, void *, ' +
    '_Out_ gss_buffer *, void *, void *',
  accept_sec_context:
    '_Inout_ void **, void *, gss_buffer *, void *, void *, void *, _Out_ gss_buffer *, void *, void *, void *',
  inquire_context: 'void *, _Out_ void **, _Out_ void **, void *, _Out_ void **, _Out_ uint32_t *, void *, void *',
  delete_sec_context: '_Inout_ void **, void *',
  wrap: 'void *, int, uint32_t, gss_buffer *, _Out_ int *, _Out_ gss_buffer *',
  unwrap: 'void *, gss_buffer *, _Out_ gss_buffer *, _Out_ int *, void *',
  display_status: 'uint32_t, int, void *, _Inout_ uint32_t *, _Out_ gss_buffer *',
  release_buffer: 'gss_buffer *',
};
type FunctionName = keyof typeof FUNCTIONS;

/** The result of a function. */
export interface GssStatus {
  readonly major: number;
  readonly minor: number;
}

export const GSS_S_COMPLETE = 0;
export const GSS_S_CONTINUE_NEEDED = 1;
const MAJOR_CODE = 1;
const MINOR_CODE = 2;
/** 1.2.840.113554.1.2.2.1 */
const PRINCIPAL_NAME = toGssBuffer(Buffer.from('2a864886f71201020201', 'hex'));

export function toGssBuffer(value: Uint8Array): GssBuffer {
  return { length: value.length, value };
}

/** An empty result for the library to fill. {@link Gssapi.take} reads it. */
export function emptyGssBuffer(): GssBuffer {
  return { length: 0, value: null };
}

/** MIT's GSSAPI library. It reads krb5.conf, KRB5_CONFIG and KRB5CCNAME itself. */
export class Gssapi {
  private static loaded: Gssapi | undefined;
  readonly krb5: Krb5;
  private readonly koffi: Koffi;
  private readonly functions: Record<FunctionName, NativeFunction>;
  private readonly copy: NativeFunction;

  private constructor() {
    const koffi = openKoffi();
    this.koffi = koffi;
    const library = openLibrary(koffi);
    this.krb5 = new Krb5(koffi, library);
    koffi.struct('gss_buffer', { length: 'size_t', value: 'void *' });
    koffi.struct('gss_oid', { length: 'uint32_t', value: 'void *' });
    koffi.struct('gss_store_element', { key: 'const char *', value: 'const char *' });
    koffi.struct('gss_store', { count: 'uint32_t', elements: 'gss_store_element *' });
    const declared = Object.entries(FUNCTIONS).map(([name, parameters]) => [
      name,
      library.func(`uint32_t gss_${name}(_Out_ uint32_t *, ${parameters})`),
    ]);
    this.functions = Object.fromEntries(declared);
    this.copy = library.func('void *memcpy(void *, const void *, size_t)');
  }

  /** Loads the library at the first call. Throws StartRefused if the system does not have it. */
  static load(): Gssapi {
    Gssapi.loaded ??= new Gssapi();
    return Gssapi.loaded;
  }

  /** Calls a function on this thread. */
  call(name: FunctionName, ...args: unknown[]): GssStatus {
    const minor: GssOutParameter<number> = [0];
    return { major: this.functions[name](minor, ...args) as number, minor: minor[0] };
  }

  /** Calls a function in Node's thread pool. Buffers among the arguments must not change until it has returned. */
  callAsync(name: FunctionName, ...args: unknown[]): Promise<GssStatus> {
    const minor: GssOutParameter<number> = [0];
    return new Promise((resolve, reject) => {
      this.functions[name].async(minor, ...args, (error: unknown, major: number) => {
        // The library has only the addresses of the buffers. This use keeps them from the garbage collector.
        args.length = 0;
        if (error) reject(error);
        else resolve({ major, minor: minor[0] });
      });
    });
  }

  /** Copies a result of the library, and frees it. */
  take(result: GssBuffer): Buffer {
    const bytes = Buffer.allocUnsafe(Number(result.length));
    if (bytes.length > 0) this.copy(bytes, result.value, bytes.length);
    if (result.value) this.call('release_buffer', result);
    return bytes;
  }

  /** The library's form of a principal, to be released with `release_name`. Null if the text is no principal. */
  importName(principal: string): GssHandle | null {
    const name: GssOutParameter<GssHandle | null> = [null];
    this.call('import_name', toGssBuffer(Buffer.from(principal)), PRINCIPAL_NAME, name);
    return name[0];
  }

  /** The text of a name, which is released. */
  takeName(name: GssOutParameter<GssHandle | null>): string {
    const text = emptyGssBuffer();
    this.call('display_name', name[0], text, null);
    this.call('release_name', name);
    return this.take(text).toString();
  }

  /** The bytes of an object identifier that the library owns, in hex. */
  oidAt(pointer: GssHandle): string {
    const { length, value } = this.koffi.decode(pointer, 'gss_oid') as GssBuffer;
    const bytes = Buffer.alloc(length);
    this.copy(bytes, value, length);
    return bytes.toString('hex');
  }

  /** The library's message for an error. */
  describeStatus({ major, minor }: GssStatus): string {
    const [detail, general] = [this.statusText(minor, MINOR_CODE), this.statusText(major, MAJOR_CODE)];
    return minor === 0 || /^(Success|Unknown (error|code).*|)$/.test(detail) ? general : detail;
  }

  private statusText(code: number, kind: number): string {
    const text = emptyGssBuffer();
    this.call('display_status', code, kind, null, [0], text);
    return this.take(text).toString().replace(/\0+$/, '');
  }
}

function openKoffi(): Koffi {
  try {
    return loadKoffi();
  } catch (error) {
    const [reason] = (error as Error).message.split('\n');
    throw new StartRefused(`Kerberos needs the package koffi. Install it with npm, also beside a bundle. ${reason}`);
  }
}

function openLibrary(koffi: Koffi): ReturnType<Koffi['load']> {
  const reasons: string[] = [];
  for (const name of LIBRARIES) {
    try {
      return koffi.load(name);
    } catch (error) {
      reasons.push((error as Error).message);
    }
  }
  throw new StartRefused(
    `Kerberos needs MIT's GSSAPI library. Install libgssapi-krb5-2 (Debian) or krb5-libs (Red Hat). ${reasons[0]}`,
  );
}
