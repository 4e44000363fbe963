import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';
import { runIn } from './harness.ts';

const counter = { 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig };

async function recordedIn(folder: string, ...args: readonly string[]): Promise<void> {
  const { out } = await runIn(folder, 'check', 'Counter.tla', '--json', '--itf', 'trace.itf.json', ...args);
  writeFileSync(join(folder, 'trace.json'), out);
}

describe('mpcal-ts check --replay', () => {
  it.each([['trace.json'], ['trace.itf.json']])('reproduces the violation of %s', async (file) => {
    const folder = folderWith(counter);
    await recordedIn(folder, '--const', 'Broken=TRUE');
    const args = ['check', 'Counter.tla', '--const', 'Broken=TRUE', '--replay', file];
    const { code, out } = await runIn(folder, ...args);
    expect(code).toBe(12);
    expect(out).toContain(
      'The trace is a behaviour of the spec and reproduces the violation: invariant InRange',
    );
    expect((await jsonOf(folder, ...args)).report).toMatchObject({ result: 'invariant', traceLength: 9 });
  });

  it('reads the form for Quint, which has strings for model values and in #meta', async () => {
    const body = "CONSTANTS a, b\nVARIABLE x\nInit == x = a\nNext == x' \\in {a, b}\nSettles == <>[](x = a)";
    const folder = folderWith({
      'M.tla': `---- MODULE M ----\n${body}\n====`,
      'M.cfg': 'INIT Init NEXT Next CONSTANTS a = a b = b PROPERTY Settles',
    });
    const { code } = await runIn(folder, 'check', 'M.tla', '--itf', 'trace.json', '--quint');
    const text = expect.any(String) as unknown;
    expect(JSON.parse(readFileSync(join(folder, 'trace.json'), 'utf8'))).toMatchObject({
      '#meta': { end: text },
      states: [{ x: 'a' }, { x: 'b', '#meta': { index: 1, step: text } }],
    });
    const replayed = await runIn(folder, 'check', 'M.tla', '--replay', 'trace.json');
    expect([replayed.code, replayed.out]).toEqual([
      code,
      expect.stringContaining('reproduces the violation'),
    ]);
  });

  it('reports a trace that the spec no longer allows', async () => {
    const folder = folderWith(counter);
    await recordedIn(folder, '--const', 'Broken=TRUE');
    const { code, out } = await runIn(folder, 'check', 'Counter.tla', '--replay', 'trace.json');
    expect([code, out]).toEqual([
      0,
      'Checked: no invariant or property. Not checked in full: property Full\n' +
        'The trace is not a behaviour of the spec: at state 9, step put of raiser(2) sets x to 3, not 4\n',
    ]);
  });

  it('reports a trace that no longer violates anything', async () => {
    const folder = folderWith(counter);
    await recordedIn(folder, '--inv', 'Small');
    const weaker = counterSpec.replace('Small == x < 2', 'Small == x < 20');
    writeFileSync(join(folder, 'Counter.tla'), weaker);
    const args = ['check', 'Counter.tla', '--inv', 'Small', '--replay', 'trace.json'];
    const { code, report } = await jsonOf(folder, ...args);
    expect(code).toBe(0);
    expect(report).toMatchObject({
      result: 'incomplete',
      reproduced: false,
      message: 'The trace is a behaviour of the spec, but shows no violation: Small holds in the last state',
    });
  });

  it('replays an infinite behaviour', async () => {
    const folder = folderWith(counter);
    await recordedIn(folder, '--prop', 'Empty');
    const { code } = await runIn(folder, 'check', 'Counter.tla', '--prop', 'Empty', '--replay', 'trace.json');
    expect(code).toBe(13);
  });

  it('reproduces a trace that disambiguates same-named locals differently', async () => {
    const folder = folderWith({
      'Kitchen.tla': `---- MODULE Kitchen ----
(* --mpcal Kitchen {
archetype ACook() variables plates = 0; { cook: plates := 5; }
archetype AWash() variables plates = 0; { wash: plates := 1; }
process (Cook = 1) == instance ACook();
process (Wash = 2) == instance AWash();
} *)
Few == plates = 0
====
`,
    });
    const { out } = await runIn(folder, 'check', 'Kitchen.tla', '--inv', 'Few', '--json');
    const other = out.replace(/"plates(_?)"/g, (_, ending) => (ending === '' ? '"plates_"' : '"plates"'));
    writeFileSync(join(folder, 'trace.json'), other);
    const { code } = await runIn(folder, 'check', 'Kitchen.tla', '--inv', 'Few', '--replay', 'trace.json');
    expect(code).toBe(12);
  });

  it('rejects an invalid trace with a position and exit code 1', async () => {
    const folder = folderWith({
      ...counter,
      'trace.json': '{"format": "mpcal-ts-trace", "version": 1, "states": 3}',
    });
    const { code, error } = await runIn(folder, 'check', 'Counter.tla', '--replay', 'trace.json');
    expect(code).toBe(1);
    expect(error).toContain('trace.json: states: expected a list');
  });
});
