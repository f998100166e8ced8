import { ByteWriter } from '@rfs/base/bytes';
import { encodeRequestHeaderProto } from '../../messages/index.js';
import type { Protocol, RpcMethodSet } from '../protocol.js';

/**
 * The RequestHeaderProto of each method, with its length before it. It is always the same, so the bytes are created
 * only once.
 */
export class MethodHeaderCache {
  private readonly known = new Map<Protocol<RpcMethodSet>, Map<string, Uint8Array>>();

  of(protocol: Protocol<RpcMethodSet>, methodName: string): Uint8Array {
    let ofProtocol = this.known.get(protocol);
    if (ofProtocol === undefined) {
      ofProtocol = new Map();
      this.known.set(protocol, ofProtocol);
    }
    let bytes = ofProtocol.get(methodName);
    if (bytes === undefined) {
      const writer = new ByteWriter(128);
      const at = writer.beginDelimited();
      const { name: declaringClassProtocolName, version: clientProtocolVersion } = protocol;
      encodeRequestHeaderProto(writer, { methodName, declaringClassProtocolName, clientProtocolVersion });
      writer.endDelimited(at);
      bytes = writer.copy();
      ofProtocol.set(methodName, bytes);
    }
    return bytes;
  }
}
