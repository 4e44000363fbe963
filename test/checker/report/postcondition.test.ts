import { describe, expect, it } from 'vitest';
import { checked } from '../checked.ts';
import { pluscal } from '../model/specs.ts';

const algorithm = 'variable x = 0; begin l: while x < 3 do x := x + 1; end while;';
const withPost = (post: string): string => pluscal(algorithm, `Post == ${post}\nLow == x < 2`);
const config = 'SPECIFICATION Spec\nPOSTCONDITION Post';

describe('POSTCONDITION', () => {
  it('a postcondition runs last and can read the statistics through TLCGet', async () => {
    const post =
      'TLCGet("distinct") = 5 /\\ TLCGet("generated") = 6 /\\ TLCGet("diameter") = 5 /\\ TLCGet("queue") = 0\n' +
      '        /\\ TLCGet("stats").distinct = 5 /\\ TLCGet("config").mode = "bfs"';
    const report = await checked(withPost(post), config);
    expect(report).toMatchObject({ result: 'ok', distinct: 5, generated: 6, depth: 5 });
  });

  it('a false postcondition is reported as an assumption, with its name and position', async () => {
    const { result, violated, message } = await checked(withPost('TLCGet("distinct") > 5'), config);
    expect([result, violated]).toEqual(['assumption', 'Post']);
    expect(message).toMatch(/^Postcondition Post is not TRUE \(Spec\.tla:\d+:\d+\)$/);
  });

  it('a postcondition that fails to evaluate is an error', async () => {
    const { result, message } = await checked(withPost('TLCGet("nothing") = 1'), config);
    expect(result).toBe('error');
    expect(message).toContain('in postcondition Post: TLCGet("nothing") was undefined');
  });

  it('the first false postcondition is reported', async () => {
    const several = 'SPECIFICATION Spec\nPOSTCONDITIONS Post Never\nPOSTCONDITION Neither';
    const text = pluscal(algorithm, 'Post == TRUE\nNever == FALSE\nNeither == FALSE');
    const { result, violated } = await checked(text, several);
    expect([result, violated]).toEqual(['assumption', 'Never']);
  });

  it('postconditions are skipped after another violation', async () => {
    const report = await checked(withPost('FALSE'), `${config}\nINVARIANT Low`);
    expect([report.result, report.violated]).toEqual(['invariant', 'Low']);
  });

  it('a postcondition cannot read variables', async () => {
    await expect(checked(withPost('x = 3'), config)).rejects.toThrow(/MP211: Post is a state function/);
  });

  it('a misspelt postcondition is reported', async () => {
    await expect(checked(withPost('TRUE'), config.replace('Post', 'Pots'))).rejects.toThrow(/MP201/);
  });
});

describe('_POSSIBLE', () => {
  const text = pluscal(algorithm, 'End == x = 3\nFar == x = 4\nNear == x < 3');

  it('_POSSIBLE holds if some state satisfies each formula', async () => {
    expect(await checked(text, '_POSSIBLE End')).toMatchObject({ result: 'ok', distinct: 5 });
  });

  it('_POSSIBLE is violated if no state inside the constraints satisfies it', async () => {
    expect(await checked(text, '_POSSIBLE End Far')).toMatchObject({ result: 'property', violated: 'Far' });
    expect(await checked(text, '_POSSIBLE End\nCONSTRAINT Near')).toMatchObject({ violated: 'End' });
  });
});
