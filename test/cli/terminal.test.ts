import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { bearClosing } from '../../cli/terminal.ts';

describe('a terminal stream', () => {
  const failure = (code: string): Error => Object.assign(new Error(`write ${code}`), { code });

  it('tolerates being closed by its reader', () => {
    const stream = new PassThrough();
    bearClosing(stream);
    expect(() => stream.emit('error', failure('EPIPE'))).not.toThrow();
  });

  it('throws any other error', () => {
    const stream = new PassThrough();
    bearClosing(stream);
    expect(() => stream.emit('error', failure('ENOSPC'))).toThrow('write ENOSPC');
  });
});
