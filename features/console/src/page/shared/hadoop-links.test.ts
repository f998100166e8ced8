import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pageForHadoopLink } from './hadoop-links.js';

test("links to Apache's web pages lead to the same directory or list", () => {
  assert.equal(pageForHadoopLink('/explorer.html', '#/user/a%20b'), '/files/user/a%20b');
  assert.equal(pageForHadoopLink('/explorer.html', '#/a?b#c'), '/files/a%3Fb%23c');
  assert.equal(pageForHadoopLink('/explorer.html', ''), '/files/');
  assert.equal(pageForHadoopLink('/dfshealth.html', '#tab-datanode-volume-failures'), '/datanodes');
  assert.equal(pageForHadoopLink('/dfshealth.html', '#tab-overview'), '/');
  assert.equal(pageForHadoopLink('/files/explorer.html', '#/a'), undefined);
});
