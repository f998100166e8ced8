import { all, api } from '@rfs/testing/authorization/http.fixture';
import { gets, type RouteRight } from '@rfs/testing/authorization/rights.fixture';
import { ADMINISTRATORS, type Rows } from '@rfs/testing/authorization/row.fixture';

export const ROWS: Rows = all(ADMINISTRATORS, api('backup'));

export const RIGHTS: readonly RouteRight[] = gets('superuser', api('backup'));
