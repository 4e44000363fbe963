import { describe, expect, it } from 'vitest';
import { modelOf } from '../checker/model/specs.ts';
import { checked } from '../checker/checked.ts';
import { listed, problemsOf } from '../compiler/analyze/helpers.ts';

const one = '{ l: skip; m:- skip }';
const two = 'process (P = 1) { l: skip; m:- skip } fair process (Q = 2) { n: skip }';

const spec = (options: string, body: string, begin = '--algorithm'): string =>
  `---- MODULE Test ----\n\\* PlusCal options (${options})\n(* ${begin} Test { ${body} } *)\n====\n`;

/** The fairness conditions with their labels: `WF l m`. */
function fairnessOf(text: string): readonly string[] {
  const model = modelOf({ spec: text });
  return model.fairness.map(({ strong, steps }) =>
    [strong ? 'SF' : 'WF', ...[...steps].map((step) => model.steps[step]?.label ?? '')].join(' '),
  );
}

describe('options of pcal.trans', () => {
  it.each([
    ['', []],
    ['-termination', ['WF l m']],
    ['wf', ['WF l m']],
    ['-sf', ['WF l m']],
    ['-wfNext', ['WF l m']],
    ['-nof', []],
    ['-nof, -termination', []],
    ['-nocfg -label -labelRoot wf', []],
  ])('options (%s) give a uniprocess algorithm the fairness %j', (options, expected) => {
    expect(fairnessOf(spec(options, one))).toEqual(expected);
  });

  it.each([
    ['', ['WF n']],
    ['-termination', ['WF l', 'WF n']],
    ['-wf', ['WF l', 'WF n']],
    ['-sf', ['SF l', 'WF n']],
    ['-wfNext', ['WF l m n', 'WF n']],
    ['-termination -sf', ['SF l', 'WF n']],
    ['-nof', []],
  ])('options (%s) give a multiprocess algorithm the fairness %j', (options, expected) => {
    expect(fairnessOf(spec(options, two))).toEqual(expected);
  });

  it('options also apply to Modular PlusCal', () => {
    const text = 'archetype A() { l: skip } process (P = 1) == instance A();';
    expect(fairnessOf(spec('-wf', text, '--mpcal'))).toEqual(['WF l']);
  });

  it.each([
    ['above the module', (line: string, rest: string) => `${line}\n${rest}`],
    ['below the module', (line: string, rest: string) => `${rest}${line}\n`],
    ['in the comment of the algorithm', (line: string, rest: string) => rest.replace('(*', `(* ${line}`)],
    ['below the algorithm', (line: string, rest: string) => rest.replace('*)', `*)\n\\* ${line}`)],
  ])('options may appear %s', (_, place) => {
    const rest = `---- MODULE Test ----\n(* --algorithm Test { ${one} } *)\n====\n`;
    expect(fairnessOf(place('PlusCal options (-wf)', rest))).toEqual(['WF l m']);
  });

  it.each([
    ['PlusCal options (-wf, -fast)', '-fast', 'is not an option of pcal.trans.'],
    ['PlusCal options (-wf -nof)', '-nof', 'accepts either'],
    ['Pluscal options (-wf)', 'Pluscal options', 'ignores the options'],
  ])('options that pcal.trans rejects are reported: %s', (line, place, message) => {
    const [problem, ...more] = listed(problemsOf(spec('', one).replace('PlusCal options ()', line)));
    expect([problem, more]).toEqual([expect.stringContaining(`MP908 «${place}»`), []]);
    expect(problem).toContain(message);
  });

  it('options decide whether termination is a deadlock', async () => {
    expect((await checked(spec('', two), '')).result).toBe('ok');
    const { result, message } = await checked(spec('-noDoneDisjunct', two), '');
    expect([result, message]).toEqual(['deadlock', expect.stringContaining('-noDoneDisjunct')]);
  });
});
