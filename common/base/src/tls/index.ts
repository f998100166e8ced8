export {
  CertificateWatcher,
  clusterCertificate,
  openClusterCertificate,
  type TlsFiles,
  validClusterCertificate,
} from './certificate-watcher.js';
export { readCredential } from './credential-file.js';
export { isIssuedBy } from './issuers.js';
export { jksTrustStore } from './jks.js';
export { trustedCertificatesOf } from './trust-store.js';
