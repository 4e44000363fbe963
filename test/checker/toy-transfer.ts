import type { Model } from '../../checker/model/index.ts';
import { RowLayout } from '../../checker/model/rows/row-layout.ts';
import { RowReceiver, RowSender } from '../../checker/model/rows/index.ts';

/** Sends states between threads for toy models, whose states are plain slot values. */
export function toyTransfer(slotCount: number): Pick<Model, 'newSender' | 'newReceiver'> {
  const rows = new RowLayout(slotCount, new Map());
  return {
    newSender: () => {
      const sender = new RowSender(rows);
      return {
        add: (state) => {
          sender.add(rows.rowOf(state));
        },
        message: () => sender.message(),
      };
    },
    newReceiver: () => {
      const receiver = new RowReceiver(rows);
      return {
        receive: (message, visit) => {
          receiver.receive(message, (row) => {
            visit(rows.valuesOf(row));
          });
        },
      };
    },
  };
}
