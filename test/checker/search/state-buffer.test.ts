import { expect, it } from 'vitest';
import type { State } from '../../../checker/model/index.ts';
import { StateBuffer } from '../../../checker/search/state-buffer.ts';
import { seededRandom } from '../../seeded-random.ts';

const parts = [0, 1, -1, 2 ** 31 - 1, -(2 ** 31), 12345];
const misfits = ['text', 2 ** 40, false];

it.each([3, 40, 64, 97])('a list of states with %i parts behaves like an array', (width) => {
  const random = seededRandom(width);
  const below = (limit: number): number => Math.floor(random() * limit);
  const states = new StateBuffer(30, 'sequential');
  const reference: State[] = [];
  let last: State = Array.from({ length: width }, () => 0);
  for (let round = 0; round < 2000; round++) {
    if (states.isFull) {
      states.clear();
      reference.length = 0;
    }
    while (reference.length > 0 && random() < 0.3) {
      states.drop();
      reference.pop();
    }
    const changed = random();
    last = last.map((part) => (random() < changed ? (parts[below(parts.length)] ?? 0) : part));
    const misfit = misfits[below(30)];
    const state = misfit === undefined ? last : last.with(below(width), misfit);
    states.push(state);
    reference.push(state);
    const index = below(reference.length);
    expect(states.at(index).join()).toBe(reference[index]?.join());
  }
});
