export {
  CertificateWatcher,
  clusterCertificate,
  requireValidClusterCertificate,
  type TlsFiles,
  watchClusterCertificate,
} from './certificate-watcher.js';
export { readHadoopCredential } from './credential-file.js';
export { isIssuedBy } from './issuers.js';
export { encodeJksTrustStore } from './jks.js';
export { trustedCertificatesOf } from './trust-store.js';
