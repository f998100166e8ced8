import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Random } from '../env/index.js';
import { seededRandom } from '../system/index.js';
import { PowerLost, SimulatedDisk } from './index.js';

const noop = (): void => {};

/** A disk with an empty, durable file /d/f. */
function diskWithFile(): SimulatedDisk {
  const disk = new SimulatedDisk();
  disk.makeDirectory('/d');
  disk.open('/d/f').close();
  disk.syncDirectorySync('/d');
  disk.syncDirectorySync('/');
  return disk;
}

function contentOf(disk: SimulatedDisk, path: string): Buffer {
  const file = disk.open(path);
  const into = Buffer.alloc(file.size());
  file.readSync(into, 0);
  file.close();
  return into;
}

/** All different results of many crashes at the same moment. */
function outcomes<T>(disk: SimulatedDisk, inspect: (found: SimulatedDisk) => T, tries = 400): Set<T> {
  const random = seededRandom('outcomes');
  const seen = new Set<T>();
  for (let i = 0; i < tries; i++) seen.add(inspect(disk.crash(random)));
  return seen;
}

describe('what is left after a crash', () => {
  test('synced data is always left, and each unsynced sector may be left or not', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    file.write([Buffer.alloc(1024, 'a')], 0, noop);
    file.sync(noop);
    disk.runAll();
    file.write([Buffer.alloc(1024, 'b')], 512, noop);
    disk.runAll();
    const seen = outcomes(disk, (found) => {
      const data = contentOf(found, '/d/f').toString('latin1');
      assert.ok(data.length >= 1024 && data.length <= 1536);
      assert.equal(data.slice(0, 512), 'a'.repeat(512), 'the sector that was not written again');
      const second = data.slice(512, 1024);
      assert.ok(second === 'a'.repeat(512) || second === 'b'.repeat(512), 'a sector is never a mixture');
      assert.match(data.slice(1024), /^(b*|\0*)$/);
      return `${second[0]} ${data.length === 1536 ? data[1024] : data.length === 1024 ? 'short' : 'middle'}`;
    });
    for (const outcome of ['a short', 'b short', 'a b', 'b b', 'a \0', 'b middle'])
      assert.ok(seen.has(outcome), outcome);
  });

  test('a sector that was written several times has one of its states, never a mixture', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    for (const letter of ['1', '2', '3']) file.write([Buffer.alloc(512, letter)], 0, noop);
    disk.runAll();
    const seen = outcomes(disk, (found) => {
      const data = contentOf(found, '/d/f').toString('latin1');
      assert.match(data, /^(1*|2*|3*|\0*)$/);
      return data.length === 512 ? data[0] : 'short';
    });
    assert.deepEqual([...seen].toSorted(), ['\0', '1', '2', '3', 'short']);
  });

  test('an unfinished write may be left in part, and an unfinished sync guarantees nothing', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    file.write([Buffer.alloc(512, 'x')], 0, noop);
    file.sync(() => assert.fail('answered'));
    const seen = outcomes(disk, (found) => contentOf(found, '/d/f').toString('latin1').replaceAll(/x+/g, 'x'));
    assert.ok(seen.has('') && seen.has('x'));
  });

  test('a sync covers the writes requested before it, and not those after it', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    file.write([Buffer.from('early')], 0, noop);
    file.sync(noop);
    file.write([Buffer.from('late')], 600, noop);
    disk.step();
    disk.step();
    const seen = outcomes(disk, (found) => contentOf(found, '/d/f').toString('latin1').replaceAll('\0', ''));
    for (const data of seen) assert.match(data, /^early/);
    assert.ok(seen.has('early') && seen.has('earlylate'));
  });

  test('changed entries are lost unless their directory is synced; each change is kept whole or not at all', () => {
    const disk = diskWithFile();
    const fresh = disk.open('/d/new');
    fresh.sync(noop);
    disk.runAll();
    disk.rename('/d/new', '/d/f');
    disk.open('/d/other');
    const seen = outcomes(disk, (found) => found.list('/d').toSorted().join());
    assert.deepEqual([...seen].toSorted(), ['f', 'f,new', 'f,new,other', 'f,other']);
    disk.syncDirectorySync('/d');
    assert.deepEqual([...outcomes(disk, (found) => found.list('/d').toSorted().join())], ['f,other']);
    disk.removeSync('/d/f');
    assert.deepEqual([...outcomes(disk, (found) => found.exists('/d/f'))].toSorted(), [false, true]);
  });

  test('the sync of a directory covers the changes before it, and an unfinished removal may be undone', () => {
    const disk = diskWithFile();
    const names = (): string[] => [...outcomes(disk, (found) => found.list('/d').toSorted().join())].toSorted();
    disk.open('/d/early').close();
    disk.syncDirectory('/d', noop);
    disk.open('/d/late').close();
    disk.runAll();
    assert.deepEqual(names(), ['early,f', 'early,f,late']);
    disk.syncDirectorySync('/d');
    let removed = false;
    disk.remove('/d/late', () => {
      removed = true;
      disk.syncDirectory('/d', noop);
    });
    assert.deepEqual([removed, names()], [false, ['early,f,late']]);
    disk.step();
    assert.deepEqual([removed, names()], [true, ['early,f', 'early,f,late']]);
    disk.step();
    assert.deepEqual(names(), ['early,f']);
  });

  test('a directory whose own entry was not synced is lost with all its content', () => {
    const disk = new SimulatedDisk();
    disk.makeDirectory('/a/b');
    disk.open('/a/b/f').close();
    disk.syncDirectorySync('/a/b');
    disk.syncDirectorySync('/a');
    assert.ok(outcomes(disk, (found) => found.exists('/a/b/f')).has(false));
    disk.syncDirectorySync('/');
    assert.deepEqual([...outcomes(disk, (found) => found.exists('/a/b/f'))], [true]);
  });

  test('truncateSync is durable', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    file.write([Buffer.alloc(2000, 'a')], 0, noop);
    disk.runAll();
    file.truncateSync(700);
    for (const data of outcomes(disk, (found) => contentOf(found, '/d/f').toString()))
      assert.equal(data, 'a'.repeat(700));
  });

  test('the same seed gives the same disk after a crash', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    for (let i = 0; i < 20; i++) file.write([Buffer.alloc(900, i)], i * 700, noop);
    disk.runAll();
    const find = (seed: number) => contentOf(disk.crash(seededRandom(seed)), '/d/f');
    assert.deepEqual(find(9), find(9));
    assert.equal(contentOf(disk, '/d/f').length, 19 * 700 + 900, 'the original disk is unchanged');
  });
});

describe('faults', () => {
  test('the power can fail at every operation, which may then have happened or not', () => {
    const run = (disk: SimulatedDisk): void => {
      disk.makeDirectory('/d');
      disk.syncDirectorySync('/');
      const file = disk.open('/d/t');
      file.write([Buffer.from('value')], 0, noop);
      file.sync(() => {
        disk.rename('/d/t', '/d/f');
        disk.syncDirectorySync('/d');
      });
      disk.runAll();
    };
    const whole = new SimulatedDisk();
    run(whole);
    assert.equal(whole.operationCount, 7);
    let sawFile = 0;
    for (let stopAt = 1; stopAt <= whole.operationCount; stopAt++) {
      const disk = new SimulatedDisk({ faults: ({ number }) => (number === stopAt ? 'stop' : undefined) });
      try {
        run(disk);
      } catch (error) {
        assert.ok(error instanceof PowerLost);
      }
      assert.equal(disk.stopped, true);
      assert.throws(() => disk.list('/'), PowerLost);
      for (const found of outcomes(disk, (after) => after.exists('/d/f') && contentOf(after, '/d/f').toString())) {
        assert.ok(found === false || found === 'value', 'replaced completely or not at all');
        if (found === 'value') sawFile++;
      }
    }
    assert.ok(sawFile >= 2);
  });

  test('a failed write has written half, and the next sync does not repair a failed one', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    disk.setFaults(({ kind }) => (kind === 'write' ? 'ENOSPC' : undefined));
    const responses: (string | undefined)[] = [];
    const note = (error: Error | null) => responses.push((error as NodeJS.ErrnoException | null)?.code);
    file.write([Buffer.from('abcd'), Buffer.from('efgh')], 0, note);
    disk.runAll();
    assert.equal(contentOf(disk, '/d/f').toString(), 'abcd');
    disk.setFaults(({ kind }) => (kind === 'sync' ? 'EIO' : undefined));
    file.sync(note);
    disk.runAll();
    disk.setFaults(undefined);
    file.sync(note);
    disk.runAll();
    assert.deepEqual(responses, ['ENOSPC', 'EIO', undefined]);
    assert.equal(contentOf(disk, '/d/f').toString(), 'abcd');
    assert.deepEqual([...outcomes(disk, (found) => contentOf(found, '/d/f').toString())], ['']);
  });

  test('a completed write to a synced file is durable; after a failure it is durable once it was repeated', () => {
    const disk = diskWithFile();
    const file = disk.openSynced('/d/f');
    const contents = () => [...outcomes(disk, (found) => contentOf(found, '/d/f').toString())];
    file.write([Buffer.from('abcd')], 0, noop);
    assert.ok(contents().length > 1, 'any part of an unfinished write may be left');
    disk.runAll();
    assert.deepEqual(contents(), ['abcd']);
    disk.setFaults(({ kind }) => (kind === 'syncedWrite' ? 'ENOSPC' : undefined));
    file.write([Buffer.from('efgh')], 4, noop);
    disk.runAll();
    const left = contents();
    assert.ok(
      left.includes('abcd') && left.every((found) => 'abcd\0\0'.startsWith(found) || 'abcdef'.startsWith(found)),
    );
    disk.setFaults(undefined);
    file.write([Buffer.from('efgh')], 4, noop);
    disk.runAll();
    assert.deepEqual(contents(), ['abcdefgh']);
  });

  test('a failed creation leaves no file', () => {
    const disk = new SimulatedDisk({ faults: ({ kind }) => (kind === 'create' ? 'EIO' : undefined) });
    assert.throws(() => disk.open('/f'), { code: 'EIO' });
    assert.equal(disk.exists('/f'), false);
  });

  test('a damaged byte stays damaged', () => {
    const disk = diskWithFile();
    const file = disk.open('/d/f');
    file.write([Buffer.from('abc')], 0, noop);
    file.sync(noop);
    disk.runAll();
    disk.damage('/d/f', 1, 0x20);
    assert.equal(contentOf(disk, '/d/f').toString(), 'aBc');
    assert.deepEqual([...outcomes(disk, (found) => contentOf(found, '/d/f').toString())], ['aBc']);
  });
});

test('operations of one file complete in order, those of different files in any order', () => {
  const order = (random?: Random): string => {
    const disk = new SimulatedDisk();
    const answered: string[] = [];
    for (const name of ['a', 'b']) {
      const file = disk.open(`/${name}`);
      for (let i = 0; i < 3; i++) file.write([Buffer.from('.')], i, () => answered.push(name + i));
    }
    disk.runAll(random);
    assert.deepEqual(
      answered.filter((name) => name[0] === 'a'),
      ['a0', 'a1', 'a2'],
    );
    return answered.join();
  };
  assert.equal(order(), 'a0,a1,a2,b0,b1,b2');
  assert.ok(new Set(Array.from({ length: 50 }, (_, seed) => order(seededRandom(seed)))).size > 5);
});
