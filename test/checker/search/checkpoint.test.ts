import { describe, expect, it } from 'vitest';
import type { Model } from '../../../checker/model/index.ts';
import type { Span } from '../../../compiler/internals.ts';
import { CheckpointMismatch, DamagedCheckpoint, Search, search } from '../../../checker/search/index.ts';
import type { SearchOptions } from '../../../checker/search/index.ts';
import { dieHard, lattice, toyModel } from '../toy-models.ts';

const cube = lattice(4, 6);
const saveAfter = (states: number, options: SearchOptions = {}, toy = cube): Uint8Array[] => {
  const running = new Search(toyModel(toy), options);
  running.advance(states);
  running.stop();
  return [...running.save('the text')];
};

describe('a saved search', () => {
  it.each([{}, { order: 'depth-first' }, { order: 'depth-first', maximumDepth: 30 }] as const)(
    'a resumed search has the same outcome as an uninterrupted one: %j',
    (options) => {
      const expected = search(toyModel(cube), options);
      for (const states of [1, 100, 2000]) {
        const resumed = new Search(toyModel(cube), options);
        resumed.resume(saveAfter(states, options)[Symbol.iterator](), 'the text');
        while (!resumed.advance(Infinity));
        expect(resumed.outcome()).toEqual(expected);
      }
    },
  );

  it('a resumed search rebuilds a counterexample from the initial state', () => {
    const resumed = new Search(toyModel(dieHard));
    resumed.resume(saveAfter(5, {}, dieHard)[Symbol.iterator](), 'the text');
    while (!resumed.advance(Infinity));
    expect(resumed.outcome()).toEqual(search(toyModel(dieHard)));
  });

  it('a checkpoint of a different spec is rejected', () => {
    const other = new Search(toyModel(cube));
    expect(() => other.resume(saveAfter(10)[Symbol.iterator](), 'another text')).toThrow(CheckpointMismatch);
  });

  it('a checkpoint of a different search order is rejected', () => {
    const other = new Search(toyModel(cube), { order: 'depth-first' });
    expect(() => other.resume(saveAfter(10)[Symbol.iterator](), 'the text')).toThrow(CheckpointMismatch);
  });

  it.each([2, 3])('a checkpoint of version %i is resumed, unless the model merges states', (version) => {
    const [head, ...rest] = saveAfter(100);
    const older = Buffer.from(JSON.stringify({ ...JSON.parse(new TextDecoder().decode(head)), version }));
    const resume = (merging: object): Search => {
      const resumed = new Search({ ...toyModel(cube), ...merging });
      resumed.resume([older, ...rest][Symbol.iterator](), 'the text');
      while (!resumed.advance(Infinity));
      return resumed;
    };
    expect(resume({}).outcome()).toEqual(search(toyModel(cube)));
    expect(() => resume({ hasSymmetry: true })).toThrow('another version wrote it');
    expect(() => resume({ hasView: true })).toThrow('another version wrote it');
  });

  it('a checkpoint of version 4 is resumed, unless the model has restarts, or a graph under an action constraint', () => {
    const resume = (recordGraph: boolean, changes: Partial<Model>): void => {
      const [head, ...rest] = saveAfter(100, { recordGraph });
      const older = Buffer.from(
        JSON.stringify({ ...JSON.parse(new TextDecoder().decode(head)), version: 4 }),
      );
      new Search({ ...toyModel(cube), ...changes }, { recordGraph }).resume(
        [older, ...rest][Symbol.iterator](),
        'the text',
      );
    };
    const actionConstraints = [
      { name: 'Any', span: toyModel(cube).steps[0]?.span as Span, holds: () => true },
    ];
    resume(true, { hasView: true });
    resume(false, { actionConstraints });
    expect(() => resume(true, { actionConstraints })).toThrow('another version wrote it');
    expect(() => resume(false, { mostRestarts: 1 })).toThrow('another version wrote it');
  });

  it('a truncated checkpoint is rejected', () => {
    const pieces = saveAfter(100);
    for (let count = 0; count < pieces.length; count++) {
      const resumed = new Search(toyModel(cube));
      expect(() => resumed.resume(pieces.slice(0, count)[Symbol.iterator](), 'the text')).toThrow(
        DamagedCheckpoint,
      );
    }
  });
});
