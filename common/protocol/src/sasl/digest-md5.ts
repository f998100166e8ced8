import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { type DigestCipher, DigestMd5SecurityLayer } from './digest-layer.js';
import { DigestDirectives, quoteDirectiveValue } from './directives.js';
import { QOPS, type Qop, SaslError, type SecurityLayer } from './security-layer.js';

/** hdfs-native has only 3DES, and the Go client has only RC4. */
const CIPHERS: readonly DigestCipher[] = ['3des', 'rc4'];
const NONCE_COUNT = '00000001';

/** What both sides of a login must agree on. */
export interface DigestMd5Options {
  /** "" for RPC, "hdfs" for the data port. */
  readonly protocol: string;
  /** "default" for RPC, "0" for the data port. It is the realm too. */
  readonly serverName: string;
  /** The qualities that this side accepts, in any order. A client takes the strongest that the server offers. */
  readonly qops: readonly Qop[];
  /** The ciphers for `auth-conf`, the preferred one first. The default is 3DES, then RC4. */
  readonly ciphers?: readonly DigestCipher[];
  /** Replaces the random nonce, for tests. */
  readonly nonce?: string;
}

/** The user name and the password with which Hadoop logs in with a token: both parts in base64. */
export function digestCredentials(token: { identifier: Uint8Array; password: Uint8Array }): DigestCredentials {
  return {
    username: Buffer.from(token.identifier).toString('base64'),
    password: Buffer.from(token.password).toString('base64'),
  };
}

/** Both are ASCII. */
export interface DigestCredentials {
  readonly username: string;
  readonly password: string;
}

/** A client's response that is well-formed, but not verified yet. */
export interface UnverifiedDigestResponse {
  /** Who the client claims to be. */
  readonly username: string;
  readonly qop: Qop;
  /**
   * Checks that the client knows the password. Returns the last message for the client, and the layer (null for
   * `auth`). Throws SaslError.
   */
  verify(password: string): { rspauth: Buffer; layer: SecurityLayer | null };
}

interface Exchange {
  readonly realm: string;
  readonly nonce: string;
  readonly cnonce: string;
  /** Hadoop's client repeats its user name here, at the data port. */
  readonly authzid?: string | undefined;
  readonly uri: string;
  readonly qop: Qop;
}

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');
const md5 = (data: Buffer): Buffer => createHash('md5').update(data).digest();
const md5Hex = (text: string): string => md5(bytesOf(text)).toString('hex');
const newNonce = (): string => randomBytes(30).toString('base64');

/** H(A1) of RFC 2831, section 2.1.2.1. */
function sessionKeyOf({ realm, nonce, cnonce, authzid }: Exchange, { username, password }: DigestCredentials): Buffer {
  const rest = `:${nonce}:${cnonce}${authzid === undefined ? '' : `:${authzid}`}`;
  return md5(Buffer.concat([md5(bytesOf(`${username}:${realm}:${password}`)), bytesOf(rest)]));
}

/** The `response` of the client or the `rspauth` of the server. */
function proofOf(role: 'client' | 'server', { nonce, cnonce, uri, qop }: Exchange, sessionKey: Buffer): string {
  const a2 = `${role === 'client' ? 'AUTHENTICATE' : ''}:${uri}${qop === 'auth' ? '' : `:${'0'.repeat(32)}`}`;
  return md5Hex(`${sessionKey.toString('hex')}:${nonce}:${NONCE_COUNT}:${cnonce}:${qop}:${md5Hex(a2)}`);
}

const sameProof = (given: string, expected: string): boolean =>
  given.length === expected.length && timingSafeEqual(bytesOf(given), bytesOf(expected));

/** The server's side of one DIGEST-MD5 login (RFC 2831). */
export class DigestMd5Server {
  /** The first message. It lists the strongest quality first, because the Go client takes the first. */
  readonly challenge: Buffer;
  private readonly options: DigestMd5Options;
  private readonly nonce: string;
  private hasResponded = false;

  constructor(options: DigestMd5Options) {
    this.options = options;
    this.nonce = options.nonce ?? newNonce();
    const qops = QOPS.filter((qop) => options.qops.includes(qop));
    const ciphers = qops.includes('auth-conf') ? `cipher="${(options.ciphers ?? CIPHERS).join(',')}",` : '';
    this.challenge = bytesOf(
      `realm=${quoteDirectiveValue(options.serverName)},nonce="${this.nonce}",qop="${qops.join(',')}",charset=utf-8,` +
        `${ciphers}algorithm=md5-sess`,
    );
  }

  /** Reads the response to the challenge. The caller can then look up the password asynchronously. Throws SaslError. */
  readResponse(message: Uint8Array): UnverifiedDigestResponse {
    if (this.hasResponded) throw new SaslError('DIGEST-MD5: a second response to one challenge');
    this.hasResponded = true;
    const { protocol, serverName, qops, ciphers = CIPHERS } = this.options;
    const response = new DigestDirectives(message);
    const username = response.required('username');
    const proof = response.required('response');
    const uri = response.required('digest-uri');
    if (response.required('nonce') !== this.nonce || response.required('nc') !== NONCE_COUNT) {
      throw new SaslError('DIGEST-MD5: the response belongs to another challenge');
    }
    if (uri.toLowerCase() !== `${protocol}/${serverName}` || response.optional('realm') !== serverName) {
      throw new SaslError('DIGEST-MD5: the response is meant for another service');
    }
    const authzid = response.optional('authzid');
    if ((authzid ?? username) !== username) throw new SaslError('DIGEST-MD5: the client wants to act for another user');
    const qop = qops.find((one) => one === (response.optional('qop') ?? 'auth'));
    if (qop === undefined) throw new SaslError(`DIGEST-MD5: the client chose a protection other than ${qops}`);
    const cipher = qop === 'auth-conf' ? ciphers.find((one) => one === response.optional('cipher')) : null;
    if (cipher === undefined) throw new SaslError(`DIGEST-MD5: the client chose a cipher other than ${ciphers}`);
    const exchange = { realm: serverName, nonce: this.nonce, cnonce: response.required('cnonce'), authzid, uri, qop };
    const { bufferBytes } = response;
    return {
      username,
      qop,
      verify: (password) => {
        const sessionKey = sessionKeyOf(exchange, { username, password });
        if (!sameProof(proof, proofOf('client', exchange, sessionKey))) {
          throw new SaslError('DIGEST-MD5: digest response format violation. Mismatched response.');
        }
        return {
          rspauth: bytesOf(`rspauth=${proofOf('server', exchange, sessionKey)}`),
          layer: qop === 'auth' ? null : new DigestMd5SecurityLayer('server', sessionKey, cipher, bufferBytes),
        };
      },
    };
  }
}

/** A client's response to a challenge. */
export interface DigestChallengeResponse {
  /** The message for the server. */
  readonly response: Buffer;
  readonly qop: Qop;
  /** Checks that the server knows the password too. Returns the layer (null for `auth`). Throws SaslError. */
  finish(rspauth: Uint8Array): SecurityLayer | null;
}

/** The client's side of one DIGEST-MD5 login. Throws SaslError, also if the server offers none of `options.qops`. */
export function respondToDigestChallenge(
  message: Uint8Array,
  credentials: DigestCredentials,
  options: DigestMd5Options,
): DigestChallengeResponse {
  const challenge = new DigestDirectives(message);
  const offered = challenge.list('qop') ?? ['auth'];
  const qop = QOPS.find((one) => options.qops.includes(one) && offered.includes(one));
  if (qop === undefined) {
    const known = QOPS.filter((one) => offered.includes(one));
    throw new SaslError(
      `DIGEST-MD5: No common protection layer between client and server: the client accepts ${options.qops}, ` +
        `and the server offers ${known}`,
    );
  }
  const { ciphers = CIPHERS } = options;
  const cipher = qop === 'auth-conf' ? ciphers.find((one) => challenge.list('cipher')?.includes(one)) : null;
  if (cipher === undefined) throw new SaslError(`DIGEST-MD5: the server offers none of the ciphers ${ciphers}`);
  const exchange: Exchange = {
    realm: challenge.optional('realm') ?? options.serverName,
    nonce: challenge.required('nonce'),
    cnonce: options.nonce ?? newNonce(),
    uri: `${options.protocol}/${options.serverName}`,
    qop,
  };
  const { bufferBytes } = challenge;
  const sessionKey = sessionKeyOf(exchange, credentials);
  return {
    qop,
    response: bytesOf(
      `charset=utf-8,username=${quoteDirectiveValue(credentials.username)},realm=${quoteDirectiveValue(exchange.realm)},` +
        `nonce=${quoteDirectiveValue(exchange.nonce)},nc=${NONCE_COUNT},cnonce="${exchange.cnonce}",` +
        `digest-uri=${quoteDirectiveValue(exchange.uri)},maxbuf=65536,response=${proofOf('client', exchange, sessionKey)},` +
        `qop=${qop}${cipher === null ? '' : `,cipher="${cipher}"`}`,
    ),
    finish: (rspauth) => {
      if (!sameProof(new DigestDirectives(rspauth).required('rspauth'), proofOf('server', exchange, sessionKey))) {
        throw new SaslError('DIGEST-MD5: the server does not know the password');
      }
      return qop === 'auth' ? null : new DigestMd5SecurityLayer('client', sessionKey, cipher, bufferBytes);
    },
  };
}
