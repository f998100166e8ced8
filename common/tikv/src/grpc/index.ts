export { GrpcTransport, type Method, type TlsPaths, type Transport } from './transport.js';
