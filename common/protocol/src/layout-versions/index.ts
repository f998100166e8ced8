// The layout versions of Apache's namenode (NameNodeLayoutVersion). Newer layouts have lower numbers.

/** The first layout with each feature. */
export const LayoutFeature = {
  /** Hadoop 2.7 to 2.10. It is the oldest layout that can be migrated. */
  QUOTA_BY_STORAGE_TYPE: -63,
  ERASURE_CODING: -64,
  EXPANDED_STRING_TABLE: -65,
  SNAPSHOT_MODIFICATION_TIME: -66,
  NVDIMM: -67,
} as const;

export const OLDEST_LAYOUT_VERSION: number = LayoutFeature.QUOTA_BY_STORAGE_TYPE;
export const NEWEST_LAYOUT_VERSION: number = LayoutFeature.NVDIMM;

const RELEASES: Readonly<Record<number, string>> = {
  [LayoutFeature.QUOTA_BY_STORAGE_TYPE]: '2.7 to 2.10',
  [LayoutFeature.ERASURE_CODING]: '3.0 and 3.1',
  [LayoutFeature.EXPANDED_STRING_TABLE]: '3.2 to 3.3.0',
  [LayoutFeature.SNAPSHOT_MODIFICATION_TIME]: '3.3.1 and later 3.3',
  [LayoutFeature.NVDIMM]: '3.4 and 3.5',
};

/** Whether an image or an edit log of `layout` has a feature of `LayoutFeature`. */
export function layoutSupports(layout: number, feature: number): boolean {
  return layout <= feature;
}

/** A known layout with its releases, for messages: "layout -67 (Hadoop 3.4 and 3.5)". */
export function formatLayoutVersion(layout: number): string {
  return `layout ${layout} (Hadoop ${RELEASES[layout]})`;
}
