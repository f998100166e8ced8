import { test } from 'node:test';
import { runRestoreDrill } from './drill.fixture.js';

test('two nameservices lose all name directories, and are restored at other addresses', (t) =>
  runRestoreDrill(t, [], []));
