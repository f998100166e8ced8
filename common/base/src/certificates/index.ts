export { CertificateAuthority } from './authority.js';
