import { all, api, filtered, get, type Request, read } from '@rfs/testing/authorization/http.fixture';
import { gets, type RouteRight } from '@rfs/testing/authorization/rights.fixture';
import { NO_FILE, type Rows } from '@rfs/testing/authorization/row.fixture';

const exported = (table: string, path: string): Request => get(`/api/v1/export?format=csv&table=${table}&path=${path}`);

export const ROWS: Rows = {
  '/api/v1/export': read('directory', (t) => exported('files', t.dir), 'name'),
  '/api/v1/export of attributes': filtered((t) => exported('files', t.parent), 'attribute'),
  '/api/v1/export of directories': filtered((t) => exported('directories', t.parent), 'name'),
  '/api/v1/export of blocks': filtered((t) => exported('blocks', t.parent), 'digest'),
  '/api/v1/query': filtered((t) => ['POST', '/api/v1/query', { sql: 'from files', path: t.parent }], 'name'),
  ...all(NO_FILE, api('questions')),
};

export const RIGHTS: readonly RouteRight[] = [
  ['/api/v1/query', 'user', 'POST /api/v1/query'],
  ['/api/v1/export', 'user', 'GET /api/v1/export?rows=false&format=csv'],
  ...gets('user', api('questions')),
];
