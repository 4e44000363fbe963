import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Claim } from '../../../systems/raftkvs/gateway/claim.ts';
import { Spool } from '../../../systems/raftkvs/gateway/spool.ts';
import { WaitingLine } from '../../../systems/raftkvs/gateway/waiting-line.ts';
import type { Socket } from '../../../systems/raftkvs/server/security.ts';
import { seededRandom } from '../../seeded-random.ts';
import { otherClaim } from './full-line.ts';

const limitBytes = 100_000;

/** A response that has the pass, and whose client has stopped after the first slice. */
function stalledResponse() {
  const directory = mkdtempSync(join(tmpdir(), 'spool-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const onFailure = vi.fn();
  const line = new WaitingLine(limitBytes, new Spool(directory, onFailure));
  const caller = { awaitsClient: true, isBehind: false, reset: vi.fn() };
  const claim = new Claim(line, {} as Socket, caller, 'requests');
  const random = seededRandom(1);
  const chunks = [300_000, 0, 5, 200_000].map((length) =>
    Buffer.from(Uint8Array.from({ length }, () => 256 * random())),
  );
  const body = Buffer.concat(chunks);
  claim.tryKeep(body.length);
  const slices: Buffer[] = [];
  let resume: (() => void) | undefined;
  const ended = new Promise<void>((end) =>
    claim.deliver(chunks, {
      isClosed: false,
      write: (slice, onSent) => {
        if (slices.push(slice) === 1) resume = onSent;
        else setImmediate(onSent);
      },
      end,
      reset: caller.reset,
    }),
  );
  const arrivesWhole = async (): Promise<boolean> => {
    resume?.();
    await ended;
    return Buffer.concat(slices).equals(body);
  };
  return { directory, onFailure, line, claim, arrivesWhole };
}

describe('the response to a slow client', () => {
  it('gives its room to another connection, and still arrives whole', async () => {
    const { directory, line, claim, arrivesWhole } = stalledResponse();
    const other = otherClaim(line);
    await other.turnFor(limitBytes);
    expect(claim.bytes).toBe(0);
    expect(readdirSync(directory)).toEqual([]);
    expect(await arrivesWhole()).toBe(true);
    claim.close();
    other.close();
    await expect.poll(() => line.isIdle).toBe(true);
  });

  it('arrives whole if its client reads while it moves', async () => {
    const { line, claim, arrivesWhole } = stalledResponse();
    claim.spill();
    expect(await arrivesWhole()).toBe(true);
    expect(line.spool.isEmpty).toBe(false);
    claim.close();
  });

  it('stays in memory, with a warning, if it cannot have a file', async () => {
    const { directory, onFailure, claim, arrivesWhole } = stalledResponse();
    rmSync(directory, { recursive: true });
    claim.spill();
    expect(await arrivesWhole()).toBe(true);
    expect(claim.roomBytes).toBeGreaterThan(0);
    expect(onFailure).toHaveBeenCalledOnce();
  });

  it('frees its file if its client leaves while it moves', async () => {
    const { line, claim } = stalledResponse();
    const create = vi.spyOn(line.spool, 'create');
    claim.spill();
    claim.close();
    await create.mock.results[0]?.value;
    await expect.poll(() => line.isIdle).toBe(true);
  });

  it('gets no file beyond the limit of the spool', async () => {
    expect(await stalledResponse().line.spool.create(5 * 1024 ** 3)).toBeUndefined();
  });
});
