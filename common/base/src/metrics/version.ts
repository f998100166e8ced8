/** This release. A test compares it with the version of the package. */
export const RFS_VERSION = '1.0.0';
