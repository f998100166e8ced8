import { ByteReader } from '@rfs/base/bytes';
import type { Random } from '@rfs/base/env';
import protobuf from 'protobufjs';
import type { Protocol, RpcMethodSet } from '../rpc/index.js';
import { loadProtoSchema } from './schema.js';

const DEEPEST = 5;
const TEXTS = [
  '/',
  '/a',
  '/a/b',
  '/f',
  '',
  'a',
  '/a//b',
  '/.reserved/.inodes/16386',
  'x'.repeat(600),
  '\0',
  'ü',
  'c',
  'dn',
  'HOT',
];
const NUMBERS = [
  0n,
  1n,
  -1n,
  100n,
  1001n,
  16386n,
  2n ** 30n + 1n,
  2n ** 31n,
  2n ** 32n - 1n,
  2n ** 53n,
  2n ** 63n - 1n,
  -(2n ** 63n),
];

/** Fields by name. */
interface Values {
  registration?: { readonly datanodeID: object; readonly storageInfo?: object };
  [name: string]: unknown;
}

/** Random requests for testing a server. They are valid messages, but their values need not make sense. */
export class RandomRequestGenerator {
  private readonly service: protobuf.Service;
  private readonly codecs: RpcMethodSet;
  private readonly random: Random;

  constructor({ methods }: Protocol<RpcMethodSet>, random: Random) {
    this.service = serviceOf(Object.keys(methods));
    this.codecs = methods;
    this.random = random;
  }

  /**
   * A random request for the method, decoded as if it came from a frame. `amend` may replace parts with meaningful
   * values.
   */
  next(method: string, amend?: (values: Values) => void): unknown {
    const bytes = this.bytes(method, amend);
    return this.codecs[method]?.request.decode(new ByteReader(bytes), bytes.length);
  }

  /** A random request for the method, as bytes for a frame. */
  bytes(method: string, amend: (values: Values) => void = () => undefined): Uint8Array {
    const declared = this.service.methods[method] as protobuf.Method;
    declared.resolve();
    const type = declared.resolvedRequestType as protobuf.Type;
    const values = this.message(type, 0);
    amend(values);
    return type.encode(type.fromObject(values)).finish();
  }

  private message(type: protobuf.Type, depth: number): Values {
    const values: Values = {};
    for (const field of type.fieldsArray) {
      if (field.resolve().repeated) {
        const count = depth < DEEPEST ? this.random.below(3) : 0;
        values[field.name] = Array.from({ length: count }, () => this.value(field, depth));
      } else if (field.required || (depth < DEEPEST && this.random.below(2) === 0)) {
        values[field.name] = this.value(field, depth);
      }
    }
    return values;
  }

  private value(field: protobuf.Field, depth: number): unknown {
    const { resolvedType, type } = field;
    if (resolvedType instanceof protobuf.Enum) return this.one(Object.values(resolvedType.values));
    if (resolvedType instanceof protobuf.Type) return this.message(resolvedType, depth + 1);
    if (type === 'string') return this.one(TEXTS);
    if (type === 'bytes') return Buffer.from(this.one(TEXTS));
    if (type === 'bool') return this.random.below(2) === 0;
    if (type === 'double' || type === 'float') return this.one([0, -1, Number.NaN, Number.POSITIVE_INFINITY]);
    const number = this.one(NUMBERS);
    const low = Number(BigInt.asIntN(32, number));
    return type.endsWith('64') ? { low, high: Number(BigInt.asIntN(32, number >> 32n)), unsigned: false } : low;
  }

  private one<T>(values: readonly T[]): T {
    return values[this.random.below(values.length)] as T;
  }
}

/** The service that declares exactly these methods. */
function serviceOf(methods: readonly string[]): protobuf.Service {
  const wanted = [...methods].sort().join();
  const found = services(loadProtoSchema()).find((service) => Object.keys(service.methods).sort().join() === wanted);
  if (found === undefined) throw new Error(`no service declares ${wanted}`);
  return found;
}

function services(space: protobuf.NamespaceBase): protobuf.Service[] {
  return space.nestedArray.flatMap((inner) => {
    if (inner instanceof protobuf.Service) return [inner];
    return inner instanceof protobuf.Namespace ? services(inner) : [];
  });
}
