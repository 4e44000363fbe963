import { spawnSync } from 'node:child_process';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { readTlcOutput } from '../../cli/commands/check/tlc/output.ts';
import { toTlaString } from '../../runtime/index.ts';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';
import { begin, figures, initialStates, progress, toolOutput } from './fake-java.ts';
import { runIn } from './harness.ts';

const counter = { 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig };
const jar = process.env['TLA2TOOLS_JAR'];
const hasTlc = jar !== undefined && spawnSync('java', ['-version']).status === 0;

describe('the output of TLC', () => {
  it('is parsed with its trace, including multi-line values', () => {
    const text = toolOutput([
      ...initialStates(2),
      [2110, 'Invariant InRange is violated.'],
      [2217, '1: <Initial predicate>\n/\\ x = 0\n/\\ pc = <<"raise",\n  "raise">>\n\n'],
      [
        2217,
        '2: <raise(1) line 30, col 16 to line 33, col 60 of module Counter>\n/\\ x = 1\n/\\ pc = (1 :> "put" @@ 2 :> "raise")\n\n',
      ],
      ...figures('1,234', '567', 10),
    ]);
    const { trace, ...output } = readTlcOutput(begin() + text);
    expect(output).toMatchObject({ result: 'invariant', violated: 'InRange' });
    expect(output).toMatchObject({ generated: 1234, distinct: 567, depth: 10, initial: 2 });
    expect(
      trace?.states.map(({ values }) => [...values].map(([name, value]) => `${name}: ${toTlaString(value)}`)),
    ).toEqual([
      ['x: 0', 'pc: <<"raise", "raise">>'],
      ['x: 1', 'pc: <<"put", "raise">>'],
    ]);
  });

  it.each([
    ['a step that a property forbids', [2112, 'Action property Grows is violated.'], 'Grows', false],
    ['a behaviour that a property forbids', [2116, 'Temporal property Full was violated.\n\n'], 'Full', true],
    [
      'a behaviour that some property forbids',
      [2116, 'Temporal properties were violated.\n\n'],
      undefined,
      true,
    ],
  ] as const)('is parsed with %s', (_, message, violated, isLiveness) => {
    const output = readTlcOutput(begin() + toolOutput([...initialStates(), message]));
    expect(output).toMatchObject({ result: 'property', violated, isLiveness });
  });

  it.each([
    ['stuttering', [2218, '2: Stuttering'], { kind: 'stuttering' }],
    ['a lasso', [2122, '1: Back to state: <raise(1)>\n\n'], { kind: 'lasso', backTo: 0, step: undefined }],
  ] as const)('is parsed with %s', (_, last, end) => {
    const text = toolOutput([
      ...initialStates(),
      [2116, 'Temporal property Full was violated.\n\n'],
      [2264, 'The following behavior constitutes a counter-example:\n\n'],
      [2217, '1: <Initial predicate>\nx = 0\n\n'],
      last,
    ]);
    expect(readTlcOutput(begin() + text).trace?.end).toEqual(end);
  });

  it('has no verdict if TLC was stopped, even in mid-message', () => {
    const text = toolOutput([...initialStates(), progress('1,200', '300', 7), progress('9,000', '700', 8)]);
    const output = readTlcOutput(begin() + text.slice(0, text.lastIndexOf('700')));
    expect(output).toMatchObject({
      result: undefined,
      failure: '',
      distinct: 300,
      generated: 1200,
      depth: 7,
    });
  });
});

describe('mpcal-ts check --engine tlc', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  it('asks for TLA2TOOLS_JAR and exits with 1', async () => {
    vi.stubEnv('TLA2TOOLS_JAR', '');
    const { code, error } = await runIn(folderWith(counter), 'check', 'Counter.tla', '--engine', 'tlc');
    expect(code).toBe(1);
    expect(error).toContain('set TLA2TOOLS_JAR to the path of tla2tools.jar');
  });

  it('reports a jar that does not exist', async () => {
    vi.stubEnv('TLA2TOOLS_JAR', '/nowhere/tla2tools.jar');
    const { code, error } = await runIn(folderWith(counter), 'check', 'Counter.tla', '--engine', 'tlc');
    expect(code).toBe(1);
    expect(error).toContain('/nowhere/tla2tools.jar');
  });

  it.runIf(hasTlc)('maps the result of the real TLC to source labels', async () => {
    const args = ['check', 'Counter.tla', '--engine', 'tlc'];
    expect((await jsonOf(folderWith(counter), ...args)).report).toMatchObject({
      result: 'ok',
      distinct: 55,
      depth: 10,
    });
    const { code, report } = await jsonOf(folderWith(counter), ...args, '--inv', 'Small');
    expect([code, report['result'], report['violated'], report['traceLength']]).toEqual([
      12,
      'invariant',
      'Small',
      5,
    ]);
  });

  it.runIf(!hasTlc)('is not tested against TLC here: TLA2TOOLS_JAR is not set, or there is no Java', () => {
    expect(hasTlc).toBe(false);
  });
});
