import { readFileSync } from 'node:fs';
import { checkServerIdentity } from 'node:tls';
import { type Call, type ChannelCredentials, type ChannelOptions, Client, credentials } from '@grpc/grpc-js';
import { isIpAddress, requireAddress } from '@rfs/base/address';
import { ByteReader, type Codec, encodeToBytes } from '@rfs/base/bytes';
import { systemClock } from '@rfs/base/system';

export interface GrpcMethod<Request, Response> {
  /** Such as `/pdpb.PD/GetRegion`. */
  readonly path: string;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
  /** Whether the method is a bidirectional stream. Its first message is then the response, whatever status follows. */
  readonly isStream?: boolean;
}

/** Sends one message to `host:port` and receives one. After a rejection, the server may or may not have acted. */
export interface Transport {
  call<Request, Response>(
    address: string,
    method: GrpcMethod<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Response>;
  close(): void;
}

/** PEM files. They are read again after a failed call, so they can be replaced. */
export interface TlsPaths {
  readonly ca: string;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

const CHANNEL_OPTIONS: ChannelOptions = {
  'grpc.max_receive_message_length': 256 << 20,
  // With HTTP/2's default of 64 KB, a page of a scan would take many round trips.
  'grpc-node.flow_control_window': 8 << 20,
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 10_000,
  // gRPC servers refuse pings between calls, so an idle connection is closed before a firewall forgets it.
  'grpc.client_idle_timeout_ms': 30_000,
  // Otherwise a new client would inherit the connection of the one that it replaces.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
};

/** gRPC, with one connection for each address. */
export class GrpcTransport implements Transport {
  private readonly tls: TlsPaths | undefined;
  private readonly clients = new Map<string, Client>();
  private readonly calls = new Set<Call>();
  private isClosed = false;

  constructor(tls?: TlsPaths) {
    this.tls = tls;
  }

  async call<Request, Response>(
    address: string,
    method: GrpcMethod<Request, Response>,
    request: Request,
    timeoutMs: number,
  ): Promise<Response> {
    if (this.isClosed) throw new Error('the client is closed');
    const client = this.clients.get(address) ?? createClient(address, this.tls);
    this.clients.set(address, client);
    const encode = (message: Request) => encodeToBytes(method.request, message);
    const decode = (bytes: Buffer) => method.response.decode(new ByteReader(bytes), bytes.length);
    const call = client.makeBidiStreamRequest(method.path, encode, decode, {
      deadline: systemClock.nowMs() + timeoutMs,
    });
    this.calls.add(call);
    try {
      return await new Promise((resolve, reject) => {
        let response: Response | undefined;
        call.on('data', method.isStream ? resolve : (message) => (response = message)).on('error', reject);
        call.on('end', () => (response === undefined ? reject(new Error('there is no response')) : resolve(response)));
        call.write(request);
        if (!method.isStream) call.end();
      });
    } catch (error) {
      // The library would keep a connection that hangs in its handshake or has no stream ids left.
      if (this.clients.get(address) === client) this.clients.delete(address);
      client.close();
      throw new Error(`${method.path} at ${address}: ${(error as Error).message}`);
    } finally {
      this.calls.delete(call.end());
    }
  }

  close(): void {
    this.isClosed = true;
    for (const call of this.calls) call.cancel();
    for (const client of this.clients.values()) client.close();
  }
}

function createClient(address: string, tls: TlsPaths | undefined): Client {
  const target = `dns:${address}`;
  if (tls === undefined) return new Client(target, closingSilentSockets(credentials.createInsecure()), CHANNEL_OPTIONS);
  const { host } = requireAddress(address);
  const [ca, key, cert] = [tls.ca, tls.key, tls.cert].map((path) => (path === undefined ? null : readFileSync(path)));
  const secure = credentials.createSsl(ca, key, cert, {
    checkServerIdentity: (_, peer) => checkServerIdentity(host, peer),
  });
  // The library would send an IP address for SNI, which RFC 6066 and Node.js forbid.
  const serverName = isIpAddress(host) ? 'tikv.invalid' : host;
  return new Client(target, closingSilentSockets(secure), {
    ...CHANNEL_OPTIONS,
    'grpc.ssl_target_name_override': serverName,
  });
}

/**
 * Makes a closed client destroy the sockets whose peers have sent nothing. The library would wait for the end of their
 * handshakes, and reveals its sockets only to the credentials.
 */
function closingSilentSockets(given: ChannelCredentials): ChannelCredentials {
  const createConnector = given._createSecureConnector.bind(given);
  given._createSecureConnector = (...args) => {
    const connector = createConnector(...args);
    const closed = new AbortController();
    return {
      connect: (socket) => {
        const onClose = (): unknown => socket.bytesRead === 0 && socket.destroy();
        closed.signal.addEventListener('abort', onClose);
        socket.once('close', () => closed.signal.removeEventListener('abort', onClose));
        return closed.signal.aborted ? Promise.reject(closed.signal.reason) : connector.connect(socket);
      },
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => {
        closed.abort();
        connector.destroy();
      },
    };
  };
  return given;
}
