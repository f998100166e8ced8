export {
  CertificateWatcher,
  clusterCertificate,
  openClusterCertificate,
  type TlsFiles,
} from './certificate-watcher.js';
