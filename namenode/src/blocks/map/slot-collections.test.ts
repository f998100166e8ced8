import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { BlockSlotSet } from './slot-collections.js';

test('a slot set has the same members as a plain Set, and iterates over them cyclically', async () => {
  const slots = fc.nat(200);
  await fc.assert(
    fc.property(fc.array(fc.tuple(slots, fc.boolean())), fc.integer({ min: -1, max: 500 }), (changes, from) => {
      const [set, model] = [new BlockSlotSet(), new Set<number>()];
      for (const [slot, isMember] of changes) {
        set.set(slot, isMember);
        if (isMember) model.add(slot);
        else model.delete(slot);
      }
      const members = [...model].sort((a, b) => a - b);
      assert.equal(set.size, model.size);
      assert.equal(set.has(from), model.has(from));
      if (set.size > 0) assert.equal(set.after(from), members.find((slot) => slot > from) ?? members[0]);
    }),
  );
});
