import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import { DataTransferFuzzer } from './data-transfer-fuzzer.js';
import { DomainSocketFuzzer } from './domain-socket-fuzzer.js';
import { flightFuzzer } from './flight-fuzzer.js';
import { HttpFuzzer } from './http-fuzzer.js';
import { kmsFuzzer } from './kms-fuzzer.js';
import { concatChunks } from './mutate.js';
import { RpcFuzzer, servedRpcProtocols } from './rpc-fuzzer.js';
import { S3Fuzzer } from './s3-fuzzer.js';

const block = { poolId: 'BP-1-127.0.0.1-1', blockId: 1073741825, generationStamp: 1001, numBytes: 1000 };
const id = { ipAddr: '127.0.0.1', hostName: 'here', datanodeUuid: 'u', xferPort: 1, infoPort: 2, ipcPort: 3 };
const storageInfo = { layoutVersion: 1, namespceID: 7, clusterID: 'CID-1', cTime: 0 };
const makers = [
  new RpcFuzzer(servedRpcProtocols.namenode, { block, storageInfo }),
  new RpcFuzzer(servedRpcProtocols.datanode, { block, storageInfo }),
  new DataTransferFuzzer(block, { id } as DatanodeInfoProto),
  new HttpFuzzer(''),
  new DomainSocketFuzzer(block),
  new S3Fuzzer('key', 'secret', { nowMs: () => 0 }),
  kmsFuzzer,
  flightFuzzer,
];

test('the same seed sends the same bytes, and another seed sends others', () => {
  for (const maker of makers) {
    const generatedBytes = (seed: string): Buffer =>
      concatChunks(
        Array.from({ length: 200 }, (_, number) =>
          concatChunks(maker.conversation(seededRandom(seed + number)).pieces),
        ),
      );
    assert.deepEqual(generatedBytes('a'), generatedBytes('a'));
    assert.notDeepEqual(generatedBytes('a'), generatedBytes('b'));
  }
});
