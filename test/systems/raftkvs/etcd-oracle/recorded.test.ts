import { expect, it } from 'vitest';
import { oneIn, sized } from '../../../bulk.ts';
import { useVirtualTime } from '../../../virtual-time.ts';
import { AnswerKinds } from './answer-kinds.ts';
import { startOurStore } from './in-process.ts';
import { readRecording } from './recording.ts';
import { Session } from './session.ts';

useVirtualTime();

const sequences = readRecording();

it.for(oneIn(2, [...sequences.keys()]))(
  "gives etcd's recorded answers to sequence %i",
  async (index, { onTestFinished }) => {
    // No sequence restarts the store, so `make test` need not wait for the disk.
    const store = await startOurStore({ persist: sized(false, true) });
    const session = new Session(store.addresses[0] as string);
    onTestFinished(() => {
      session.close();
      return store.stop();
    });
    for (const { step, answer } of sequences[index] ?? [])
      expect(await session.perform(step), JSON.stringify(step)).toEqual(answer);
  },
);

it('has recorded every kind of answer', () => {
  const kinds = new AnswerKinds();
  for (const exchange of sequences.flat()) kinds.add(exchange);
  expect(kinds.missing()).toEqual([]);
});
