export {
  CertificateWatcher,
  clusterCertificate,
  requireValidClusterCertificate,
  type TlsFiles,
  watchClusterCertificate,
} from './certificate-watcher.js';
export { readHadoopCredential } from './credential-file.js';
export {
  CERTIFICATE_WARNING_MS,
  type CertificateFile,
  firstCertificateExpiryMs,
  measureCertificateExpiry,
  monitorCertificateExpiry,
} from './expiry.js';
export { checkTrustStore, HttpConnections, trustStorePassword } from './http-connections.js';
export { findAuthority, isIssuedBy } from './issuers.js';
export { encodeJksTrustStore } from './jks.js';
export { passwordOf, providedPassword } from './passwords.js';
export { trustAnchors, trustedCertificatesOf } from './trust-store.js';
