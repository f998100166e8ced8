import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import { decodeDatanodeInfoProto, encodeDatanodeInfoProto } from '@rfs/protocol/messages';
import { TestDatanode } from '../../datanodes/datanode.fixture.js';
import { TestNamenodeGroup } from '../../node/group.fixture.js';
import { datanodeInfoMessage } from './datanodes.js';

test('clients get the newest heartbeat of a datanode, however often it was sent before', () => {
  const group = new TestNamenodeGroup();
  const { blocks } = group.node(1);
  const datanode = new TestDatanode(blocks, group.clock);
  const [known] = blocks.datanodes.all();
  const offset = { wallMinusMonotonicMs: 0 };
  for (let beat = 0; beat < 3; beat++) {
    for (let call = 0; call < 3; call++) {
      const writer = new ByteWriter();
      encodeDatanodeInfoProto(writer, datanodeInfoMessage(known!, offset));
      const sent = decodeDatanodeInfoProto(new ByteReader(writer.written()), writer.offset);
      assert.equal(sent.lastUpdateMonotonic, group.clock.monotonicMs());
    }
    group.clock.advance(3000);
    datanode.beat();
  }
});
