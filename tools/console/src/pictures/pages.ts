/** The console's pages, as pictures and tests of all of them need them. */
export const PAGES = {
  overview: '/',
  files: '/files/warehouse/orders',
  space: '/space/',
  datanodes: '/datanodes',
  problems: '/problems',
  administration: '/admin',
} as const;
