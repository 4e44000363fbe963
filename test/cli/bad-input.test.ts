import { closeSync, ftruncateSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runIn, temporaryFolder } from './harness.ts';
import type { Outcome } from './harness.ts';

/** Compiles `Spec.tla` with these contents, next to any other given files. */
async function compiled(
  spec: string | Uint8Array,
  others: Readonly<Record<string, string>> = {},
): Promise<Outcome & { readonly lines: readonly string[] }> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'Spec.tla'), spec);
  for (const [file, text] of Object.entries(others)) writeFileSync(join(folder, file), text);
  const outcome = await runIn(folder, 'compile', 'Spec.tla');
  expect(Buffer.from(readFileSync(join(folder, 'Spec.tla'))).equals(Buffer.from(spec))).toBe(true);
  return { ...outcome, lines: outcome.error.split('\n').filter((line) => /error MP|mpcal-ts:/.test(line)) };
}

const moduleWith = (units: string, name = 'Spec'): string =>
  `---- MODULE ${name} ----\nEXTENDS Naturals\n${units}\n====\n`;

describe('compile exits with 1, explains the problem and keeps the input unchanged for', () => {
  it('a binary file', async () => {
    const { code, lines } = await compiled(
      Uint8Array.from({ length: 4096 }, (_, index) => (index * 37) % 256),
    );
    expect(code).toBe(1);
    expect(lines).toEqual([
      expect.stringMatching(/cannot read .*Spec\.tla: it is not UTF-8 or UTF-16 text$/),
    ]);
  });

  it('Latin-1 text, giving the position', async () => {
    const { code, lines } = await compiled(Buffer.from(moduleWith('x == "caf\u00e9"'), 'latin1'));
    expect(code).toBe(1);
    expect(lines).toEqual([expect.stringContaining('it is not valid UTF-8 (line 3 has the byte E9)')]);
  });

  it('a file of 100 MB', async () => {
    const folder = temporaryFolder();
    const file = openSync(join(folder, 'Spec.tla'), 'w');
    ftruncateSync(file, 100 * 1024 * 1024);
    closeSync(file);
    const { code, error } = await runIn(folder, 'compile', 'Spec.tla');
    expect(code).toBe(1);
    expect(error).toContain('it is 100 MB, and the limit is 16 MB');
  });

  it.each([
    ['an empty file', '', ['MP106']],
    ['a text that is no module', 'int main() { return 0; }\n', ['MP106']],
    ['a comment that is never closed', moduleWith('x == 1\n(* a comment\ny == 2'), ['MP102']],
    ['a string that is never closed', moduleWith('x == "abc\ny == x'), ['MP102']],
    [
      'a comment of an algorithm that is never closed',
      moduleWith('(* --algorithm A {\n{ a: skip }\n}\nx == 1'),
      ['MP102'],
    ],
    ['no end of the module', '---- MODULE Spec ----\nx == 1\n', ['MP103']],
    ['a missing module', moduleWith('INSTANCE Elsewhere'), ['MP204']],
    ['markers in the wrong order', moduleWith('\\* END TRANSLATION\n\\* BEGIN TRANSLATION'), ['MP107']],
    ['one marker alone', moduleWith('\\* BEGIN TRANSLATION'), ['MP107']],
    [
      'markers twice',
      moduleWith('\\* BEGIN TRANSLATION\n\\* END TRANSLATION\n\\* BEGIN TRANSLATION\n\\* END TRANSLATION'),
      ['MP107'],
    ],
  ])('%s', async (_, text, expected) => {
    const { code, lines } = await compiled(text);
    expect(code).toBe(1);
    expect(lines.map((line) => /MP\d+/.exec(line)?.[0])).toEqual(expected);
  });

  it('modules that extend each other', async () => {
    const { code, lines } = await compiled(moduleWith('x == 1').replace('Naturals', 'One'), {
      'One.tla': moduleWith('y == 1', 'One').replace('Naturals', 'Two'),
      'Two.tla': moduleWith('z == 1', 'Two').replace('Naturals', 'One'),
    });
    expect(code).toBe(1);
    expect(lines).toEqual([
      expect.stringMatching(/^Two\.tla:2:9: error MP205: Module One depends on itself\.$/),
    ]);
  });

  it('a module whose file has another name', async () => {
    const { lines } = await compiled(moduleWith('x == 1').replace('Naturals', 'One'), {
      'One.tla': moduleWith('y == 1', 'Other'),
    });
    expect(lines).toEqual([expect.stringContaining('MP204: The file for module One contains module Other.')]);
  });

  it('an error in another module, giving its position there', async () => {
    const { lines } = await compiled(moduleWith('x == y').replace('Naturals', 'One'), {
      'One.tla': moduleWith('y == 1 +', 'One'),
    });
    expect(lines).toEqual([expect.stringMatching(/^One\.tla:3:8: error MP103/)]);
  });
});

it.each([
  ['misnamed', '== instance Couter(ref n)', /MP701.*no archetype Couter/],
  ['misspelt', '= instance Counter(ref n)', /MP103/],
])(
  'formulas about the locals of a %s instance are no problems of their own',
  async (_, instance, expected) => {
    const { code, lines } = await compiled(
      moduleWith(`(* --mpcal Spec {
  archetype Counter(ref out) variables count = 0; { a: out := count; }
  variables n = 0;
  process (P = 1) ${instance};
} *)
Low == count < 3
Lower == count < 2`),
    );
    expect([code, lines]).toEqual([1, [expect.stringMatching(expected)]]);
  },
);
