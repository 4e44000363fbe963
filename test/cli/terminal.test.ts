import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { ignoreClosedOutput, exitCode, processTerminal } from '../../cli/terminal.ts';

describe('a terminal stream', () => {
  const failure = (code: string): Error => Object.assign(new Error(`write ${code}`), { code });

  it('tolerates being closed by its reader', () => {
    const stream = new PassThrough();
    ignoreClosedOutput(stream);
    expect(() => stream.emit('error', failure('EPIPE'))).not.toThrow();
  });

  it('throws any other error', () => {
    const stream = new PassThrough();
    ignoreClosedOutput(stream);
    expect(() => stream.emit('error', failure('ENOSPC'))).toThrow('write ENOSPC');
  });
});

describe('signals', () => {
  it('SIGTERM keeps its default effect unless there is something to clean up', () => {
    const before = process.listenerCount('SIGTERM');
    const forget = processTerminal().onInterrupt?.(() => undefined);
    expect(process.listenerCount('SIGTERM')).toBe(before);
    forget?.();
  });

  it('a repeated SIGTERM does not cut the clean-up short, and the exit code is 143', () => {
    const terminal = processTerminal();
    const before = process.listeners('SIGTERM');
    let calls = 0;
    const forget = terminal.onInterrupt?.(() => calls++, true);
    for (let sent = 0; sent < 2; sent++) {
      const added = process.listeners('SIGTERM').filter((listener) => !before.includes(listener));
      expect(added).toHaveLength(1);
      added[0]?.('SIGTERM');
    }
    forget?.();
    expect([calls, terminal.processCode(exitCode.interrupted)]).toEqual([1, 143]);
    expect(process.listeners('SIGTERM')).toEqual(before);
  });
});
