import { test } from 'node:test';
import { drill } from './drill.fixture.js';

test('two nameservices lose all name directories, and are restored at other addresses', (t) => drill(t, [], []));
