import { describe, expect, it, vi } from 'vitest';
import { historiesOf } from '../../../checker/conformance/logs/histories.ts';
import type { LogReaderOptions } from '../../../checker/conformance/logs/read-log.ts';
import { surveyOf } from '../../../checker/conformance/steps/streams.ts';
import { LogReader } from '../../../checker/index.ts';
import { logsOf } from './log-lines.ts';
import { a, b, parsed, send } from './mail.ts';

const step = '{"action": "Build"}';
const read = (text: string, options?: LogReaderOptions) => new LogReader(options).read('a.log', text);

it('a reader warns of each option that it would ignore', () => {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  read('', { maxMegabytes: 1, skippedNames: ['level'] } as LogReaderOptions);
  const warnings = spy.mock.calls.map(([warning]) => String(warning));
  spy.mockRestore();
  expect(warnings).toEqual([
    expect.stringContaining('maxMegabytes is not an option of LogReader. Pass it to readLogs'),
    expect.stringContaining('skippedNames is not an option of LogReader'),
  ]);
});

describe('the lines of a recording', () => {
  const [text = ''] = logsOf([send(a, 1), send(a, 2)]).values();
  const [first = '', second = ''] = text.split('\n');

  it.each([
    ['event 1 of ASender("a") follows event 2', [second, first]],
    ['The clock has no entry', [first, JSON.stringify({ ...(JSON.parse(second) as object), clock: [] })]],
  ])('are refused with "%s"', (message, lines) => {
    expect(() => historiesOf([read(lines.join('\n'))])).toThrow(message);
  });

  it.each([[7], [[7, 1]], [['ab', 1]], [[['A', '1'], 'one']]])('are refused with %j in a clock', (entry) => {
    const line = JSON.stringify({ ...(JSON.parse(first) as object), clock: [entry] });
    expect(() => read(line)).toThrow('a.log:1: "clock" must be a list of [[archetype, self], count]');
  });

  const inFiles = (...lines: string[]) => parsed(lines.map((line, index) => [`${index}.log`, line]));

  it('are put into order if they are in different files', () => {
    const [history] = historiesOf(inFiles(second, first));
    expect([history?.events.map(({ place }) => place.file), history?.gap]).toEqual([
      ['1.log', '0.log'],
      undefined,
    ]);
  });

  it('are refused if two files have the same one', () => {
    expect(() => historiesOf(inFiles(first, second, second))).toThrow(
      '2.log:1: Event 2 of ASender("a") is also at 1.log:1.',
    );
  });

  it('are refused if they forget an event of another process', () => {
    const knowing = (...counts: number[]) =>
      parsed(logsOf(counts.map((count, index) => ({ ...send(a, index + 1), knows: { [b]: count } }))));
    expect(historiesOf(knowing(1, 3, 3))).toHaveLength(1);
    expect(() => historiesOf(knowing(1, 3, 2))).toThrow(
      '.log:3: The clock goes backwards: its entry for ASender("b") falls from 3 to 2.',
    );
  });
});

it('a rotated file does not continue one that was not read to its end', () => {
  const logs = parsed(['a.log.1', 'a.log'].map((name) => [name, step]));
  Object.assign(logs[0] ?? {}, { unread: { file: 'a.log.1', line: 2 } });
  expect(surveyOf(logs).total).toBe(1);
});

describe('a step', () => {
  const stepKey = 'data';

  it('under a key keeps all digits of its seq, also inside a line of Docker', () => {
    const log = '{"data": {"action": "Build", "seq": 9007199254740993}}';
    expect(read(JSON.stringify({ log, stream: 'stdout' }), { stepKey }).steps).toMatchObject([
      { sequence: '9007199254740993' },
    ]);
  });

  it('may have the keys of Docker, and repeat an ignored key', () => {
    const line = '{"action": "Build", "log": "", "stream": "", "process": 1, "process": 2}';
    expect(read(line, { ignoredKeys: ['process'] }).steps).toMatchObject([{ label: 'Build' }]);
  });

  it('from toSteps may have Sets and Maps', () => {
    const toSteps = () => ({ vars: { set: new Set([1]), map: new Map([['a', 1]]) } });
    expect(read('line', { toSteps }).steps[0]?.variables).toEqual({ set: [1], map: { a: 1 } });
  });

  it.each([
    ['{"data": {"vars": {"x": 1, "x": 2}}}', 'the key "x" twice'],
    ['{"action": "Build", "seq": "first"}', '"seq" must be a number'],
    ['{"actions": "Build"}', 'Did you mean "action"?'],
  ])('such as %s is refused', (line, message) => {
    expect(() => read(line, { stepKey })).toThrow(message);
  });

  it.each(['{"action": "Bui', '\0\0'])(
    'may be cut to %j only on the last line, also in a long log',
    (torn) => {
      const tornIn = (lines: string[], readAtOnce: number): number | undefined => {
        const parser = new LogReader().open('a.log');
        for (const line of lines.slice(0, readAtOnce)) parser.add(line);
        parser.defer(() => lines);
        surveyOf([parser.log]);
        return parser.log.torn?.line;
      };
      for (const readAtOnce of [1, 2]) {
        expect(tornIn([step, torn], readAtOnce)).toBe(2);
        expect(() => tornIn([step, torn, step], readAtOnce)).toThrow('a.log:2: The line is not');
      }
    },
  );
});
