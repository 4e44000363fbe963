import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RowReceiver, RowSender } from '../../../../checker/model/rows/row-transfer.ts';
import { RowLayout } from '../../../../checker/model/rows/row-layout.ts';
import { heapOf, keys, states } from './generators.ts';

const layout = (largest: number): RowLayout => new RowLayout(3, new Map([[1, keys]]), heapOf(largest));

describe('sending rows', () => {
  it.each([256, 3, 0])(
    'received rows have the values that were sent (boxes above %i items)',
    async (largest) => {
      const from = layout(largest);
      const to = layout(largest);
      const sender = new RowSender(from);
      // Gives the receiver other addresses than the sender.
      to.rowOf(['something', 'else', 17]);
      await fc.assert(
        fc.property(fc.array(states, { minLength: 1, maxLength: 8 }), (sent) => {
          for (const values of sent) sender.add(from.rowOf(values));
          const message = structuredClone(sender.message());
          from.heap.collect(0);
          const received: number[][] = [];
          new RowReceiver(to).receive(message, (row) => received.push(row.slice()));
          expect(received).toEqual(sent.map((values) => to.rowOf(values)));
        }),
        { seed: 14, numRuns: 200 },
      );
    },
  );

  it('a message carries each value once', () => {
    const from = layout(256);
    const sender = new RowSender(from);
    sender.add(from.rowOf(['a', 'b', 'a']));
    sender.add(from.rowOf(['b', 'b', 7]));
    expect(sender.message().numbers).toHaveLength(2);
  });
});
