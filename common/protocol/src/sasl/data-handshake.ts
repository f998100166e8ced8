import { randomBytes } from 'node:crypto';
import {
  type CipherOptionProto,
  CipherSuiteProto,
  type DataEncryptionKeyProto,
  type DataTransferEncryptorMessageProto as Message,
  DataTransferEncryptorMessageProto_DataTransferEncryptorStatus as Status,
} from '../messages/index.js';
import { type DigestCredentials, DigestMd5Server, respondToDigestChallenge } from './digest-md5.js';
import { isWeakerQop, parseQop, type Qop, SaslError, type SecurityLayer } from './security-layer.js';
import { type AesCtrKey, aesCounterStream, SaslWrappedStream, type StreamProtection } from './stream-protection.js';

/** The int32 with which a client begins the handshake (SASL_TRANSFER_MAGIC_NUMBER). */
export const SASL_TRANSFER_MAGIC: number = 0xdeadbeef | 0;
/** The longest message of a handshake. */
export const MAX_HANDSHAKE_BYTES = 8192;

const SERVICE = { protocol: 'hdfs', serverName: '0' } as const;
const AES = CipherSuiteProto.AES_CTR_NOPADDING;
const IV_BYTES = 16;
const KEY_LENGTHS = [16, 24, 32];

/** The connection during a handshake, after the magic number. */
export interface DataTransferHandshakeChannel {
  send(message: Message): void;
  /** Rejects when the connection is lost. */
  next(): Promise<Message>;
}

/** The datanode refuses a login. A client can recover from `key` and `token` by fetching a new one from a namenode. */
export class DataTransferHandshakeRefused extends Error {
  override readonly name = 'DataTransferHandshakeRefused';
  readonly needs: 'key' | 'token' | undefined;

  constructor(message: string, needs?: 'key' | 'token') {
    super(message);
    this.needs = needs;
  }
}

/** How a client logs in at a data port. */
export interface DataTransferLogin extends DigestCredentials {
  readonly qops: readonly Qop[];
  /** Requests the quality of protection that the block token specifies. */
  readonly handshakeSecret?: Message['handshakeSecret'];
}

/** The login for the encrypted handshake (dfs.encrypt.data.transfer). */
export function encryptionKeyLogin({
  keyId,
  blockPoolId,
  nonce,
  encryptionKey,
}: DataEncryptionKeyProto): DataTransferLogin {
  return {
    username: `${keyId | 0} ${blockPoolId} ${Buffer.from(nonce).toString('base64')}`,
    password: Buffer.from(encryptionKey).toString('base64'),
    qops: ['auth-conf'],
  };
}

/** Reads the user name of {@link encryptionKeyLogin}. Throws SaslError. */
export function parseEncryptionKeyUsername(username: string): { keyId: number; poolId: string; nonce: Uint8Array } {
  const [, keyId, poolId, nonce] = /^(-?\d{1,10}) (\S+) (\S+)$/.exec(username) ?? [];
  if (keyId === undefined || poolId === undefined || nonce === undefined) {
    throw new SaslError('This datanode has dfs.encrypt.data.transfer, but the client has no data encryption key');
  }
  return { keyId: Number(keyId) | 0, poolId, nonce: Buffer.from(nonce, 'base64') };
}

const success = (payload: Uint8Array, cipherOption: CipherOptionProto[] = []): Message => ({
  status: Status.SUCCESS,
  payload,
  cipherOption,
});

async function receive(channel: DataTransferHandshakeChannel): Promise<Message & { payload: Uint8Array }> {
  const received = await channel.next();
  const { status, payload = new Uint8Array(0), message = '', accessTokenError } = received;
  if (status === Status.SUCCESS) return { ...received, payload };
  const needs = status === Status.ERROR_UNKNOWN_KEY ? 'key' : accessTokenError ? 'token' : undefined;
  throw new DataTransferHandshakeRefused(`the other side ended the SASL handshake: ${message}`, needs);
}

/**
 * The client's side of the handshake (SaslDataTransferClient). It always offers AES. Resolves to what protects the
 * connection from now on: null for `auth`. Rejects with DataTransferHandshakeRefused, SaslError, or the error of the channel.
 */
export async function runDataTransferSaslClient(
  channel: DataTransferHandshakeChannel,
  login: DataTransferLogin,
): Promise<StreamProtection | null> {
  channel.send({ ...success(new Uint8Array(0)), handshakeSecret: login.handshakeSecret });
  const response = respondToDigestChallenge((await receive(channel)).payload, login, { ...SERVICE, qops: login.qops });
  const isPrivate = response.qop === 'auth-conf';
  channel.send(success(response.response, isPrivate ? [{ suite: AES }] : []));
  const { payload, cipherOption: ciphers } = await receive(channel);
  const layer = response.finish(payload);
  const [chosen] = ciphers;
  if (layer === null) return null;
  if (!isPrivate || chosen === undefined) return new SaslWrappedStream(layer, isPrivate);
  if (chosen.suite !== AES) throw new SaslError('the datanode chose a cipher that was not offered');
  // The names are those of the datanode's side, and the keys were wrapped in this order.
  const outgoing = unwrapKey(layer, chosen.inKey, chosen.inIv);
  return aesCounterStream(outgoing, unwrapKey(layer, chosen.outKey, chosen.outIv));
}

function unwrapKey(layer: SecurityLayer, wrapped: Uint8Array | undefined, iv: Uint8Array | undefined): AesCtrKey {
  const key = layer.unwrap(wrapped ?? new Uint8Array(0));
  if (!KEY_LENGTHS.includes(key.length) || iv?.length !== IV_BYTES) throw new SaslError('a key for AES is malformed');
  return { key, iv };
}

/** The protection that a datanode requires of its clients. */
export interface DataTransferSaslPolicy {
  readonly qops: readonly Qop[];
  readonly aesKeyBytes: number;
  /** Whether a client that does not offer AES may have its data encrypted with 3DES or RC4. */
  readonly allowsOldCiphers: boolean;
  /** Whether the quality that a block token names replaces `qops` (HDFS-13541). */
  readonly followsTokens: boolean;
  /** The password of a user name of the handshake, and the quality that its token names. Throws DataTransferHandshakeRefused or SaslError. */
  lookUp(username: string): { readonly password: Uint8Array; readonly qop?: Qop | undefined };
}

/**
 * A client requests a quality of protection before it has authenticated, so its verified token must confirm the
 * request. Throws SaslError.
 */
function checkQop(negotiated: Qop, requested: Qop | undefined, signed: Qop | undefined): void {
  if (requested !== undefined && requested !== signed) {
    throw new SaslError(
      `The client requests the protection ${requested}, but its block token specifies ${signed ?? 'none'}`,
    );
  }
  if (signed !== undefined && isWeakerQop(negotiated, signed)) {
    throw new SaslError(`The block token requires the protection ${signed}, but the client chose ${negotiated}`);
  }
}

/**
 * The datanode's side of the handshake (SaslDataTransferServer). Resolves and rejects like {@link runDataTransferSaslClient},
 * after sending the reason for a refusal to the client.
 */
export async function runDataTransferSaslServer(
  channel: DataTransferHandshakeChannel,
  policy: DataTransferSaslPolicy,
): Promise<StreamProtection | null> {
  const { handshakeSecret } = await receive(channel);
  const requested = policy.followsTokens ? parseQop(handshakeSecret?.secret) : undefined;
  const server = new DigestMd5Server({ ...SERVICE, qops: requested === undefined ? policy.qops : [requested] });
  channel.send(success(server.challenge));
  const { payload, cipherOption: ciphers } = await receive(channel);
  try {
    const { username, qop, verify } = server.readResponse(payload);
    const account = policy.lookUp(username);
    const { rspauth, layer } = verify(Buffer.from(account.password).toString('base64'));
    checkQop(qop, requested, account.qop);
    const isPrivate = qop === 'auth-conf';
    if (layer !== null && isPrivate && ciphers.some(({ suite }) => suite === AES)) {
      const newKey = (): AesCtrKey => ({ key: randomBytes(policy.aesKeyBytes), iv: randomBytes(IV_BYTES) });
      const [incoming, outgoing] = [newKey(), newKey()];
      const keys = { inKey: layer.wrap(incoming.key), outKey: layer.wrap(outgoing.key) };
      channel.send(success(rspauth, [{ suite: AES, ...keys, inIv: incoming.iv, outIv: outgoing.iv }]));
      return aesCounterStream(outgoing, incoming);
    }
    if (isPrivate && !policy.allowsOldCiphers) {
      throw new SaslError(
        'This datanode encrypts only with AES. Set dfs.encrypt.data.transfer.cipher.suites=AES/CTR/NoPadding in the client',
      );
    }
    channel.send(success(rspauth));
    return layer && new SaslWrappedStream(layer, isPrivate);
  } catch (error) {
    if (!(error instanceof SaslError || error instanceof DataTransferHandshakeRefused)) throw error;
    const needs = error instanceof DataTransferHandshakeRefused ? error.needs : undefined;
    const status = needs === 'key' ? Status.ERROR_UNKNOWN_KEY : Status.ERROR;
    channel.send({ status, message: error.message, cipherOption: [], accessTokenError: needs === 'token' });
    throw error;
  }
}
