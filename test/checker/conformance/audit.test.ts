/** A run can follow the spec in every event, and still have constants or resources that the check does not cover. */
import { describe, expect, it } from 'vitest';
import { validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, ValidationOptions } from '../../../checker/index.ts';
import { specOf } from './mail.ts';
import { end, recordings } from './recordings.ts';
import type { Recorded } from './recordings.ts';

const spec = specOf(
  'quorum',
  `---- MODULE quorum ----
EXTENDS Naturals, FiniteSets, Resources
CONSTANTS N, Q, Writers, Fits(_)
ASSUME Majority == 2 * Q > N
ASSUME Fits(1)
ASSUME Cardinality(Writers) > 1
Always(x) == TRUE
(* --mpcal quorum {
  archetype AWriter(ref store, ref flag, ref term) { idle: skip; act: store := 1; flag := TRUE; term := 1; }
  archetype AReader(ref store, ref flag) { idle: skip; act: await flag /\\ store = 0; }
  variables disk = 0, memory = 0, raised = FALSE, epoch = 0;
  process (Writer \\in Writers) == instance AWriter(ref disk, ref raised, ref epoch)
    mapping disk via Persistent mapping raised via SharedVariable mapping epoch via Replicated;
  process (Reader \\in {8, 9}) == instance AReader(ref memory, ref raised)
    mapping memory via SharedVariable mapping raised via SharedVariable;
} *)
====`,
  'CONSTANTS N = 3 Q = 2 Writers = {1, 2} Fits <- Always',
);

const memory = { kind: 'Memory', models: ['SharedVariable'] };
const disk = { kind: 'Disk', models: ['SharedVariable', 'Persistent'] };
const replica = (...replicas: string[]): object => ({
  kind: 'Replica',
  models: ['Replicated', 'Persistent'],
  replicas,
});

const context = (of: string, header: object, lines: Recorded['lines']): Recorded => ({
  of,
  header: { node: 'n', ...header },
  lines: ['idle -> act', ...lines, end],
});
/** Each node has its own scheduler. */
const writer = (
  id: number,
  header: { node?: string } & Record<string, unknown> = {},
  ...lines: object[]
): Recorded => context(`AWriter(${id})@${header.node ?? 'n'}`, header, lines);
const reader = (id: number, node: string, resources: object): Recorded =>
  context(`AReader(${id})@${node}`, { node, resources }, []);

const judged = (contexts: readonly Recorded[], options?: ValidationOptions): ConformanceReport =>
  validateRun(spec, recordings(contexts), options);
const causeOf = ({ result, differences }: ConformanceReport): string =>
  differences[0]?.reasons[0]?.message ?? result;

describe('an assumption', () => {
  const refuted = { assumptions: [['Fits(1)', 'broken', 'it is false with the given Fits']] };

  it('is broken if the program says so, although the operator of the configuration keeps it', () => {
    const report = judged([writer(1), writer(2, refuted)]);
    expect(report).toMatchObject({ result: 'differs', differences: [{ process: 'AWriter(2)' }] });
    expect(causeOf(report)).toContain('breaks the assumption Fits(1): it is false with the given Fits');
  });

  it('takes the constants that one header lacks from another, before the configuration', () => {
    const causeWith = (N: string): string =>
      causeOf(
        judged([writer(1, { constants: { Q: '3' } }), reader(8, 'n', {}), writer(2, { constants: { N } })]),
      );
    expect(causeWith('3')).toBe('conforms');
    expect(causeWith('6')).toContain('it is false with N = 6, Q = 3');
  });

  it.each<[string, object, ValidationOptions, string]>([
    ['nobody', {}, {}, 'differs'],
    ['the user', {}, { waive: ['Majority'] }, 'conforms'],
    ['the program', { waived: ['Majority'] }, {}, 'conforms'],
    ['nobody, but another one is', { waived: ['Fits(1)'] }, { waive: ['Fits(1)'] }, 'differs'],
  ])('that is false may be waived by %s', (_, header, options, result) => {
    const report = judged([writer(1, { constants: { Q: '1' }, ...header })], options);
    expect(report.result).toBe(result);
    expect(report.message.includes('; waived: the assumption Majority')).toBe(result === 'conforms');
  });

  it('that the program has waived is named even if its header has no constants', () => {
    expect(judged([writer(1), writer(2, { waived: ['Majority'] })]).message).toContain('; waived: ');
  });

  it('on ids from the logs is only unchecked, unless the program was given them', () => {
    const guessed = judged([writer(1)], { ids: ['Writers'] });
    expect(guessed.result).toBe('conforms');
    expect(guessed.notes.join()).toContain('but Writers has only the ids in the logs');
    expect(judged([writer(1, { constants: { Writers: '{1}' } })], { ids: ['Writers'] }).result).toBe(
      'differs',
    );
  });
});

describe('the resource of a parameter', () => {
  it.each<[string, object, object[], string]>([
    ['a disk', { resources: { store: [disk] } }, [], 'conforms'],
    ['memory', { resources: { store: [memory] } }, [], 'differs'],
    ['a disk and memory', { resources: { store: [disk, memory] } }, [], 'differs'],
    [
      'a disk, and later memory',
      { resources: { store: [disk] } },
      [{ resources: { store: [memory] } }],
      'differs',
    ],
    [
      'memory, and later a disk',
      { resources: { store: [memory] } },
      [{ resources: { store: [disk] } }],
      'differs',
    ],
    ['only "stored"', { stored: ['AWriter.store'] }, [], 'conforms'],
    ['only "volatile"', { volatile: ['AWriter.store'] }, [], 'differs'],
  ])('is compared with Persistent if the log has %s', (_, header, lines, result) => {
    expect(judged([writer(1, { ...header }, ...lines)]).result).toBe(result);
  });

  it('is compared only with the mapping of its own process', () => {
    const report = judged([reader(8, 'n', { store: [memory], flag: [memory] })]);
    expect([report.result, report.notes.join()]).toEqual([
      'conforms',
      expect.not.stringContaining('mapping'),
    ]);
  });

  it.each<[string[], ValidationOptions, string]>([
    [['store'], {}, 'conforms'],
    [[], { waive: ['store'] }, 'conforms'],
    [[], { waive: ['AWriter.store'] }, 'conforms'],
    [['flag'], { waive: ['AReader.store', 'term'] }, 'differs'],
  ])('may be weaker if it is waived: %j in the header, and %j', (waived, options, result) => {
    const report = judged([writer(1, { resources: { store: [memory] }, waived })], options);
    expect(report.result).toBe(result);
    expect(report.message.includes('; waived: the mapping of AWriter.store')).toBe(result === 'conforms');
  });

  it('is not excused by the waiver of another context', () => {
    const resources = { store: [memory] };
    const report = judged([writer(1, { resources, waived: ['store'] }), writer(2, { resources })]);
    expect(report).toMatchObject({ result: 'differs', differences: [{ process: 'AWriter(2)' }] });
  });
});

describe('a variable in memory', () => {
  const flag = { flag: [memory] };
  const raising = writer(1, { resources: flag });

  it.each([
    ['a writer and then a reader on another node', [raising, reader(8, 'm', flag)], true],
    ['a reader and then a writer on another node', [reader(8, 'm', flag), raising], true],
    ['a writer and then readers on both nodes', [raising, reader(8, 'n', flag), reader(9, 'm', flag)], true],
    ['a writer and a reader on one node', [raising, reader(8, 'n', flag)], false],
    ['only readers', [reader(8, 'n', flag), reader(9, 'm', flag)], false],
  ])('that has %s is noted if it may have copies that differ', (_, contexts, isNoted) => {
    const { result, notes } = judged(contexts);
    expect([result, notes.join().includes('each may have its own copy')]).toEqual(['conforms', isNoted]);
  });
});

it.each([
  [['epoch', '{1, 2}'], 'conforms'],
  [['epoch', '{2}'], 'differs'],
  [['other', '{2}'], 'conforms'],
])('the nodes of a replicated variable must agree on its replicas: %j', (replicas, result) => {
  const first = writer(1, { resources: { term: [replica('epoch', '{1, 2}')] } });
  const second = writer(2, { node: 'm', resources: { term: [replica(...replicas)] } });
  expect(judged([first, second]).result).toBe(result);
});

describe('the verdict', () => {
  const lost = { lost: 'The mailbox was full.' };
  const broken = { constants: { Q: '1' } };

  it.each<[string, ValidationOptions]>([
    ['conforms', {}],
    ['is undecided', { maxAttempts: 1 }],
  ])('on a run that otherwise %s is a rejection after a lost message or a false assumption', (_, options) => {
    const reportWith = (second: Recorded): ConformanceReport => judged([writer(1), second], options);
    expect(reportWith(writer(2)).result).toBe('maxAttempts' in options ? 'undecided' : 'conforms');
    for (const [second, cause] of [
      [writer(2, {}, lost), lost.lost],
      [writer(2, broken), 'Majority'],
    ] as const) {
      const report = reportWith(second);
      expect([report.result, causeOf(report)]).toEqual(['differs', expect.stringContaining(cause)]);
    }
  });

  it('names a wrong event before both, and keeps the assumption as a note', () => {
    const report = judged([context('AWriter(1)@n', broken, [lost, 'act -> Done: write store = 7'])]);
    expect(report.differences).toMatchObject([{ label: 'act', line: 4 }]);
    expect(report.notes.join()).toContain('breaks the assumption Majority');
  });

  it('counts the lines that all contexts have skipped, and quotes the first', () => {
    const skips = (...causes: string[]): object[] => causes.map((skipped) => ({ skipped }));
    const report = judged([
      writer(1, {}, ...skips('x\n  fails', 'y fails')),
      writer(2, {}, ...skips('z fails')),
    ]);
    expect(report.message).toMatch(/; the program skipped 3 lines on which the spec fails$/);
    expect(report.notes.filter((note) => note.includes('skipped'))).toEqual([
      'The program skipped a line, since with it x fails',
    ]);
  });
});
