import { describe, expect, it } from 'vitest';
import { decodeValue, encodeValue, makeTuple } from '../../../runtime/tla/index.ts';
import { sealed, unsealed } from '../../../runtime/tracing/sealed-message.ts';

describe('a message with a clock', () => {
  const value = makeTuple(1, 'two');
  const clock = { context: 'ASender("ä")@1f', count: 2 ** 40 };

  it('arrives with the same value and clock', () => {
    const received = unsealed(sealed(encodeValue(value), clock));
    expect(decodeValue(received.payload)).toEqual(value);
    expect(received.clock).toEqual(clock);
  });

  it('is passed through unchanged if the clock is absent', () => {
    const payload = encodeValue(value);
    expect(unsealed(payload)).toEqual({ payload, clock: undefined });
  });

  it('does not decode if it is cut off', () => {
    const whole = sealed(encodeValue(value), clock);
    for (let length = 0; length < whole.length; length += 1)
      expect(() => decodeValue(unsealed(whole.subarray(0, length)).payload)).toThrow();
  });
});
