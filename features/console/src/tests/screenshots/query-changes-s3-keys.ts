import { HOUR_MS, TIB } from './numbers.js';

const OWNERS = ['etl', 'analytics', 'ml', 'alice'];
const SQL = 'select owner, count(*) as files, sum(space) as space\nfrom files group by owner order by space desc';

/** The responses for the pages Query, Changes and S3 keys, by their path below /api/v1. */
export function mockQueryChangesAndS3KeyResponses(nowMs: number): Readonly<Record<string, unknown>> {
  return {
    '/questions': {
      questions: [{ name: 'owners', summary: 'files and space by owner', bars: 'space', sql: SQL }],
      tables: [{ name: 'files', columns: ['path', 'owner', 'length', 'space'] }],
    },
    '/query': {
      columns: [
        { name: 'owner', kind: 'other' },
        { name: 'files', kind: 'number' },
        { name: 'space', kind: 'bytes' },
      ],
      rows: OWNERS.map((owner, at) => [owner, 912_345 >> (3 * at), (400 * TIB) / 3 ** at]),
      truncated: false,
    },
    '/open-files': {
      files: [{ path: '/logs/gateway/current.log', client: 'DFSClient_NONMAPREDUCE_17_1', machine: '10.0.3.17' }],
      complete: true,
    },
    '/deleted': { entries: [], nextAfter: null },
    '/s3-keys': {
      keys: [{ accessKeyId: 'RFSMOCKMOCKMOCKMOCK2', user: 'alice', createdMs: nowMs - 50 * HOUR_MS, expiresMs: null }],
      hasMore: false,
    },
  };
}
