/** The console's pages, as pictures and tests of all of them need them. */
export const CONSOLE_PAGES = {
  overview: '/',
  files: '/files/warehouse/orders',
  space: '/space/',
  query: '/query',
  changes: '/changes',
  's3-keys': '/s3-keys',
  namenodes: '/namenodes',
  datanodes: '/datanodes',
  federation: '/federation',
  problems: '/problems',
  timeline: '/timeline',
  namenode: '/nodes/namenode3',
  datanode: '/nodes/10.0.1.10%3A9866',
  administration: '/admin',
} as const;
