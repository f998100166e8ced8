/** This release. A test compares it with the version of the package. */
export const RFS_VERSION = '0.1.0';
