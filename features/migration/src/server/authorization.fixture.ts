import { all } from '@rfs/testing/authorization/http.fixture';
import type { RouteRight } from '@rfs/testing/authorization/rights.fixture';
import { ADMINISTRATORS, type Rows } from '@rfs/testing/authorization/row.fixture';

export const ROWS: Rows = all(ADMINISTRATORS, '/imagetransfer');

export const RIGHTS: readonly RouteRight[] = [
  ['/imagetransfer', 'superuser', 'GET /imagetransfer?getimage=1&txid=latest'],
];
