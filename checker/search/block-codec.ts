import type { Model, State } from '../model/index.ts';

/** Converts a block of states to bytes and back. */
export interface BlockCodec {
  encode(states: readonly State[]): Uint8Array<ArrayBuffer>;
  decode(bytes: Uint8Array, visit: (state: State) => void): void;
}

const HEAD_WORDS = 2;

/** Stores a block as one of the model's messages. It carries its own values, so the model may free them meanwhile. */
export function blockCodecOf(model: Pick<Model, 'newSender' | 'newReceiver'>): BlockCodec {
  return {
    encode(states) {
      const sender = model.newSender();
      for (const state of states) sender.add(state);
      const { words, numbers, values } = sender.message();
      const count = HEAD_WORDS + words.length + numbers.length;
      const bytes = new Uint8Array(4 * count + values.length);
      const all = new Int32Array(bytes.buffer, 0, count);
      all.set([words.length, numbers.length]);
      all.set(words, HEAD_WORDS);
      all.set(numbers, HEAD_WORDS + words.length);
      bytes.set(values, all.byteLength);
      return bytes;
    },
    decode(bytes, visit) {
      // Copying aligns the words.
      const all = new Int32Array(new Uint8Array(bytes).buffer, 0, bytes.length >> 2);
      const middle = HEAD_WORDS + (all[0] as number);
      const end = middle + (all[1] as number);
      const message = {
        words: all.subarray(HEAD_WORDS, middle),
        numbers: all.subarray(middle, end),
        values: bytes.subarray(4 * end),
      };
      model.newReceiver().receive(message, visit);
    },
  };
}
