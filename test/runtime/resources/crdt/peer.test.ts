import { describe, expect, it } from 'vitest';
import { encodeValue, makeTuple } from '../../../../runtime/index.ts';
import { Peer } from '../../../../runtime/resources/crdt/peer.ts';
import { Assembly, nextPiece } from '../../../../runtime/resources/crdt/pieces.ts';

describe('a wait to catch up with a peer', () => {
  function setUp() {
    const peer = new Peer(2);
    const ends = [] as unknown[];
    peer.catchUps.add({ firstRound: 1, target: undefined, end: (failure) => ends.push(failure) });
    peer.reports(1, 5, 0);
    return { peer, ends };
  }

  it('ends although the peer keeps writing', () => {
    const { peer, ends } = setUp();
    peer.reports(2, 9, 5);
    expect(ends).toEqual([undefined]);
  });

  it('ends if the peer restarts with fewer changes', () => {
    const { peer, ends } = setUp();
    peer.beginLife('second');
    peer.reports(2, 1, 1);
    expect(ends).toEqual([undefined]);
  });
});

it('a peer that has left counts again once it restarts', () => {
  const peer = Object.assign(new Peer(2), { hasLeft: true });
  peer.beginLife('second');
  expect(peer.hasLeft).toBe(false);
});

it('a piece that comes twice or too early does not damage the state', () => {
  const bytes = encodeValue(makeTuple('abcdefghijklmnopqrstuvwxyz'));
  const third = Math.ceil(bytes.length / 3);
  const assembly = new Assembly();
  const results = [0, 2, 1, 1, 2].map((number) =>
    assembly.add(nextPiece({ id: 1, bytes, position: ['', 0], offset: number * third }, third)),
  );
  expect(results).toEqual([undefined, undefined, undefined, undefined, ['abcdefghijklmnopqrstuvwxyz']]);
});
