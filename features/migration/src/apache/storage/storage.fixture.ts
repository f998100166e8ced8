import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { clientOptions, loadConfig, namenodeOptions } from '@rfs/base/config';
import { seededRandom, systemClock } from '@rfs/base/system';
import { collectEditOps, encodeEditOpFrame, encodeEditSegment } from '../edits/segment.fixture.js';
import { openApacheStorage } from './directories.js';
import { editsAfter } from './edit-log.js';

export const testApacheEnv = { clock: systemClock, random: seededRandom(1), user: 'hdfs' };

const VERSION = `#Tue Dec 29 05:00:00 UTC 2026
namespaceID=7
clusterID=CID-1
cTime=1700000000000
storageType=NAME_NODE
blockpoolID=BP-1-127.0.0.1-1700000000000
layoutVersion=-67
`;

/** A segment whose ops set the generation stamp to `writer`. */
export function createTestEditSegment(firstTxid: number, lastTxid: number, writer = 1): Buffer {
  const stamp = Uint8Array.of(0, 0, 0, 0, 0, 0, 0, writer);
  return encodeEditSegment(
    Array.from({ length: lastTxid - firstTxid + 1 }, (_, at) => encodeEditOpFrame(31, firstTxid + at, stamp)),
  );
}

/** The name directories `a` and `b` of the namenode nn1, with an image of transaction 2, and a directory `shared`. */
export function createTestNameDirectories(
  t: TestContext,
  settings: (top: string) => Record<string, string> = () => ({}),
) {
  const top = mkdtempSync(join(tmpdir(), 'rfs-apache-'));
  t.after(() => rmSync(top, { recursive: true }));
  const path = (directory: string, name: string) => join(top, directory, 'current', name);
  const put = (directory: string, name: string, content: string | Buffer) =>
    writeFileSync(path(directory, name), content);
  const putImage = (directory: string, txid: number) => {
    put(directory, `fsimage_${txid}`, 'image');
    put(directory, `fsimage_${txid}.md5`, `${createHash('md5').update('image').digest('hex')} *fsimage_${txid}\n`);
  };
  for (const directory of ['a', 'b', 'shared']) {
    mkdirSync(path(directory, ''), { recursive: true });
    put(directory, 'VERSION', VERSION);
    put(directory, 'seen_txid', '2\n');
    putImage(directory, 2);
  }
  const properties = {
    'dfs.nameservices': 'ns',
    'dfs.namenode.name.dir.ns.nn1': `file://${top}/a,${top}/b`,
    ...settings(top),
  };
  const sources = { properties, system: { 'user.name': 'hdfs' }, scope: { nameservice: 'ns', node: 'nn1' } };
  const config = loadConfig({ ...clientOptions, ...namenodeOptions }, sources);
  /** The last op after `txid` as "txid by writer", or the error. */
  const last = async (extent: 'committed' | 'final', txid = 2): Promise<string> => {
    const { ops, error } = await collectEditOps(
      editsAfter(await openApacheStorage(config), txid, extent, testApacheEnv),
    );
    const op = ops.at(-1);
    if (ops.some((each, at) => each.txid !== txid + 1 + at)) return 'not consecutive';
    return error?.message ?? (op?.kind === 'SET_GENSTAMP_V2' ? `${op.txid} by ${op.stamp}` : 'none');
  };
  return { top, config, path, put, putImage, last };
}
