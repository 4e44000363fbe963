import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { counterConfig, counterSpec, folderWith, jsonOf } from './check-spec.ts';
import {
  begin,
  figures,
  finished,
  folderWithJava,
  initialStates,
  noError,
  progress,
  toolOutput,
} from './fake-java.ts';
import type { Message } from './fake-java.ts';
import { runIn } from './harness.ts';
import type { Outcome } from './harness.ts';

/** Recorded output that a fake `java` prints instead of running TLC. */
interface Recorded {
  /** TLC's messages, starting at the computation of initial states. */
  readonly messages?: readonly Message[];
  /** An error from TLC's parser. */
  readonly complaint?: string;
  /** The spec's printed output. */
  readonly printed?: string;
  readonly code?: number;
  /** The translator's output when it fails. */
  readonly translation?: string;
  readonly isKilled?: boolean;
}

const ok: readonly Message[] = [...initialStates(), noError, ...figures('12', '9', 5)];

/**
 * Creates a folder with a spec and a fake `java` that prints the recording. The fake saves its arguments in
 * `arguments`.
 */
function recordedIn(files: Readonly<Record<string, string>>, recorded: Recorded): string {
  const output = begin(recorded.complaint) + (recorded.printed ?? '') + toolOutput(recorded.messages ?? []);
  return folderWithJava({ ...files, output, translation: recorded.translation ?? '' }, [
    `case "$*" in *pcal.trans*) cat "$FOLDER/translation"; exit ${recorded.translation === undefined ? 0 : 1};; esac`,
    'cp *.tla *.cfg "$FOLDER/bin/"',
    'cat "$FOLDER/output"',
    recorded.isKilled === true ? 'kill -9 $$' : `exit ${recorded.code ?? 0}`,
  ]);
}

const counter = { 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig };
const engine = ['check', 'Counter.tla', '--engine', 'tlc'] as const;

async function reportOf(
  recorded: Recorded,
  ...args: readonly string[]
): Promise<{ readonly code: number; readonly report: Readonly<Record<string, unknown>> }> {
  return jsonOf(recordedIn(counter, recorded), ...engine, ...args);
}

interface OwnTrace {
  readonly states: readonly {
    readonly values: Readonly<Record<string, string>>;
    readonly step: { readonly label: string } | null;
  }[];
  readonly end: { readonly kind: string; readonly backTo?: number } | null;
}

const behaviour: Message = [2121, 'The behavior up to this point is:'];

/** Converts one of our traces to TLC messages. */
function stateMessages({ states, end }: OwnTrace): readonly Message[] {
  const told = states.map(({ values, step }, number): Message => {
    const action =
      step === null
        ? 'Initial predicate'
        : `${step.label} line 30, col 1 to line 33, col 9 of module Counter`;
    const conjuncts = Object.entries(values).map(([name, value]) => `/\\ ${name} = ${value}`);
    return [2217, `${number + 1}: <${action}>\n${conjuncts.join('\n')}\n\n`];
  });
  if (end?.kind === 'stuttering') return [...told, [2218, `${states.length + 1}: Stuttering`]];
  if (end?.kind === 'lasso') return [...told, [2122, `${(end.backTo ?? 0) + 1}: Back to state: <raise>`]];
  return told;
}

/** Returns our own engine's report as JSON. */
async function ownReport(
  files: Readonly<Record<string, string>>,
  spec: string,
  ...args: readonly string[]
): Promise<{ readonly trace: OwnTrace } & Readonly<Record<string, unknown>>> {
  const { report } = await jsonOf(folderWith(files), 'check', spec, ...args);
  return report as { readonly trace: OwnTrace } & Readonly<Record<string, unknown>>;
}

const mpcal = `---- MODULE Relay ----
EXTENDS Naturals
(* --mpcal Relay {
  mapping macro Cell { read { await $variable # 0; yield $variable; } write { yield $value; } }
  archetype AForward(ref source, ref target) {
    take:
      target := source;
    give:
      source := 0;
  }
  variables a = 1, b = 0;
  process (Forward = 1) == instance AForward(ref a, ref b) mapping a via Cell;
} *)
\\* BEGIN PLUSCAL TRANSLATION
\\* END PLUSCAL TRANSLATION
Kept == a = 1
====
`;

describe('mpcal-ts check --engine tlc with recorded TLC output', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  it('runs pcal.trans and then TLC in tool mode on the spec and its configuration', async () => {
    const folder = recordedIn(counter, { messages: ok });
    await runIn(folder, ...engine, '--workers', '2', '--inv', 'Small', '--const', 'Max=4', '--no-deadlock');
    const [translator, checker] = readFileSync(join(folder, 'arguments'), 'utf8').split('\n');
    expect(translator).toBe(`-cp ${folder}/tla2tools.jar pcal.trans -nocfg Counter.tla`);
    expect(checker).toContain(`-cp ${folder}/tla2tools.jar tlc2.TLC -tool`);
    expect(checker).toContain('-workers 2 -deadlock -config Counter.cfg Counter.tla');
    const config = readFileSync(join(folder, 'bin', 'Counter.cfg'), 'utf8');
    expect(config).toContain('INVARIANT Small');
    expect(config).toContain('CONSTANTS Max=4 Broken = FALSE');
    expect(config.match(/\bMax\b/g)).toHaveLength(1);
  });

  it('gives TLC the PlusCal form of Modular PlusCal', async () => {
    const folder = recordedIn({ 'Relay.tla': mpcal }, { messages: ok });
    const { code, error } = await runIn(folder, 'check', 'Relay.tla', '--engine', 'tlc');
    expect([code, error]).toEqual([0, '']);
    const given = readFileSync(join(folder, 'bin', 'Relay.tla'), 'utf8');
    expect(given).toContain('--algorithm Relay');
  });

  it('gives TLC the modules beside the spec and those of --module-path', async () => {
    const folder = recordedIn(counter, { messages: ok });
    for (const [place, text] of [
      ['far/Both.tla', 'far'],
      ['far/Far.tla', 'far'],
      ['Both.tla', 'near'],
    ] as const) {
      mkdirSync(join(folder, 'far'), { recursive: true });
      writeFileSync(join(folder, place), text);
    }
    expect((await runIn(folder, ...engine, '--module-path', 'far')).code).toBe(0);
    expect(readFileSync(join(folder, 'bin', 'Far.tla'), 'utf8')).toBe('far');
    expect(readFileSync(join(folder, 'bin', 'Both.tla'), 'utf8')).toBe('near');
  });

  it('exits with 0 when TLC finds no violation', async () => {
    const { code, report } = await reportOf({ messages: ok });
    expect(code).toBe(0);
    const numbers = { distinct: 9, generated: 12, depth: 5, initial: 1 };
    expect(report).toMatchObject({ result: 'ok', ...numbers, trace: null });
  });

  it('prints the output of the spec before the report', async () => {
    const folder = recordedIn(counter, { printed: '<<"x is", 3>>\n', messages: ok });
    expect((await runIn(folder, ...engine)).out).toMatch(/^<<"x is", 3>>\n./);
    expect((await jsonOf(folder, ...engine)).error).toBe('<<"x is", 3>>\n');
  });

  it.each([
    ['no initial state', '0 distinct states generated', '0', 'the spec has no initial state'],
    [
      'a CONSTRAINT that excludes all',
      '1 state generated, with 0 of them distinct',
      '1',
      'the constraints exclude every initial state',
    ],
  ])('does not call %s ok', async (_, found, generated, reason) => {
    const initial: Message = [2191, `Finished computing initial states: ${found} at 2026-01-02 03:04:05.`];
    const { code, report } = await reportOf({ messages: [initial, noError, ...figures(generated, '0', 0)] });
    expect([code, report['result'], report['initial']]).toEqual([0, 'incomplete', 0]);
    expect(report['message']).toBe(`Nothing was checked: ${reason}`);
  });

  it.each([
    ['an invariant', ['--inv', 'Small'], [2110, 'Invariant Small is violated.'], 12],
    [
      'a property of behaviours',
      ['--prop', 'Empty'],
      [2116, 'Temporal property Empty was violated.\n\n'],
      13,
    ],
  ] as const)('maps the trace of %s to the labels of the source', async (_, args, verdict, expected) => {
    const own = await ownReport(counter, 'Counter.tla', ...args);
    const messages = [
      ...initialStates(),
      verdict,
      behaviour,
      ...stateMessages(own.trace),
      ...figures('12', '9', 5),
    ];
    const { code, report } = await reportOf({ messages, code: expected }, ...args);
    expect([code, report['result'], report['violated']]).toEqual([expected, own['result'], own['violated']]);
    expect(report['notes']).toEqual([]);
    expect(report['trace']).toEqual(own.trace);
  });

  it('maps a deadlock trace without blaming a property', async () => {
    const files = { ...counter, 'Counter.cfg': counterConfig.replace('CHECK_DEADLOCK FALSE', '') };
    const own = await ownReport(files, 'Counter.tla');
    const messages: readonly Message[] = [
      ...initialStates(),
      [2114, 'Deadlock reached.'],
      behaviour,
      ...stateMessages(own.trace),
      ...figures('12', '9', 5),
    ];
    const { code, report } = await jsonOf(recordedIn(files, { messages, code: 11 }), ...engine);
    expect([code, report['result'], report['violated']]).toEqual([11, 'deadlock', null]);
    expect([report['message'], report['waiting']]).toEqual([own['message'], own['waiting']]);
    expect(report['waiting']).toHaveLength(2);
    expect(report['trace']).toEqual(own.trace);
  });

  it('maps a trace of Modular PlusCal to the labels of its archetypes', async () => {
    const own = await ownReport({ 'Relay.tla': mpcal }, 'Relay.tla', '--inv', 'Kept');
    const messages: readonly Message[] = [
      ...initialStates(),
      [2110, 'Invariant Kept is violated.'],
      behaviour,
      ...stateMessages(own.trace),
      ...figures('12', '9', 5),
    ];
    const folder = recordedIn({ 'Relay.tla': mpcal }, { messages, code: 12 });
    const { code, report } = await jsonOf(folder, 'check', 'Relay.tla', '--engine', 'tlc', '--inv', 'Kept');
    expect([code, report['violated']]).toEqual([12, 'Kept']);
    expect(report['trace']).toEqual(own.trace);
    const last = own.trace.states.at(-1)?.step;
    expect(last).toMatchObject({ label: 'give', owner: 'AForward', place: { file: 'Relay.tla' } });
  });

  it('shows the raw TLC trace if the source has no such behaviour', async () => {
    const messages: readonly Message[] = [
      ...initialStates(),
      [2110, 'Invariant Small is violated.'],
      [2217, '1: <Initial predicate>\n/\\ x = 77\n/\\ pc = <<"raise", "raise">>\n/\\ old = <<0, 0>>\n'],
    ];
    const { code, report } = await reportOf({ messages, code: 12 }, '--inv', 'Small');
    expect([code, report['trace']]).toEqual([12, null]);
    expect(report['notes']).toContainEqual(expect.stringContaining('could not be replayed on the source'));
    expect(report['notes']).toContainEqual(expect.stringContaining('x = 77'));
  });

  it('maps a trace with same-named locals and labels, however pcal.trans renames them', async () => {
    const office = `---- MODULE Office ----
EXTENDS Naturals
(* --mpcal Office {
  archetype AClerk(ref all) variables done = 1; { file: all := all + done; }
  archetype AGuard(ref all) variables done = 2; { walk: all := all + done; }
  archetype ACook(ref all) variables done = 3; { file: all := all + done; }
  variables total = 0;
  process (clerk = 1) == instance AClerk(ref total);
  process (porter = 4) == instance AClerk(ref total);
  process (guard = 2) == instance AGuard(ref total);
  process (chef = 3) == instance ACook(ref total);
} *)
Few == total < 5
====
`;
    const state = (number: number, total: number, at: readonly string[]): Message => {
      const labels = at.map((label) => `"${label}"`).join(', ');
      const locals = '/\\ done = 3\n/\\ done_ = 1\n/\\ done_g = 2\n/\\ done_p = 1';
      return [2217, `${number}: <step>\n/\\ total = ${total}\n/\\ pc = <<${labels}>>\n${locals}\n\n`];
    };
    const messages: readonly Message[] = [
      ...initialStates(),
      [2110, 'Invariant Few is violated.'],
      behaviour,
      state(1, 0, ['file_', 'walk', 'file', 'file_p']),
      state(2, 3, ['file_', 'walk', 'Done', 'file_p']),
      state(3, 5, ['file_', 'Done', 'Done', 'file_p']),
      ...figures('12', '9', 3),
    ];
    const folder = recordedIn({ 'Office.tla': office }, { messages, code: 12 });
    const { report } = await jsonOf(folder, 'check', 'Office.tla', '--engine', 'tlc', '--inv', 'Few');
    expect([report['notes'], report['traceLength']]).toEqual([[], 3]);
    const { states } = report['trace'] as OwnTrace;
    expect(states.map(({ step }) => step?.label)).toEqual([undefined, 'file', 'walk']);
  });

  const exception =
    'TLC threw an unexpected exception.\nThis was probably caused by an error in the spec or model.\n' +
    'See the User Output or TLC Console for clues to what happened.\nThe exception was a java.lang.RuntimeException\n: ';
  const first = '/\\ x = 0\n/\\ pc = <<"raise", "raise">>\n/\\ old = <<0, 0>>\n\n';

  it.each([
    [
      'an assertion that fails',
      [2132, 'The first argument of Assert evaluated to FALSE; the second argument was:\n"no"'],
      [14, 'assert', /"no"$/],
    ],
    [
      'an invariant without a value',
      [
        2111,
        'Evaluating invariant Small failed.\n',
        [2184, 'Attempted to apply Head to the empty sequence.'],
      ],
      [75, 'error', /^Evaluating invariant Small failed\.\nAttempted to apply Head to the empty sequence\.$/],
    ],
    [
      'an assumption without a value',
      [2105, 'Evaluating assumption line 4, col 8 failed.\n', [2184, 'Attempted to apply Head.']],
      [75, 'error', /^Evaluating assumption .*\nAttempted to apply Head\.$/],
    ],
    [
      'an assumption that is FALSE',
      [2104, 'Assumption line 3, col 11 to line 3, col 13 of module Counter is false.'],
      [10, 'assumption', /^Assumption Max is false\.$/],
    ],
    [
      'a POSTCONDITION that is FALSE',
      [2404, 'Postcondition Many at line 40, col 9 of module Counter is false.'],
      [10, 'assumption', /^Postcondition Many is not TRUE$/],
    ],
    [
      'a division by zero',
      [2179, 'The second argument of \\div is 0.'],
      [75, 'error', /^The second argument/],
    ],
    ['an overflow', [2178, 'Overflow when computing 2147483647+1'], [75, 'error', /^Overflow/]],
    [
      'a step that leaves a variable unassigned',
      [2109, 'Successor state is not completely specified by action put'],
      [75, 'error', /^Successor/],
    ],
    [
      'an exception',
      [1000, `${exception}Attempted to check equality of integer 1 with non-integer:\n"a"`],
      [75, 'error', /^Attempted to check equality of integer 1 with non-integer:\n"a"$/],
    ],
    [
      'an exception around a message',
      [1000, exception, [2154, 'Attempted to apply the operator overridden by the Java method']],
      [75, 'error', /^Attempted to apply the operator/],
    ],
  ] as const)(
    'reports %s as a verdict, without tool-mode markers',
    async (_, message, [expected, result, words]) => {
      const messages = [...initialStates(), message, ...figures('12', '9', 5)];
      const { code, report } = await reportOf({ messages, code: expected });
      expect([code, report['result']]).toEqual([expected, result]);
      expect(report['message']).toMatch(words);
    },
  );

  it.each([
    ['an invariant', [2107, `Invariant Empty0 is violated by the initial state:\n${first}`], 'invariant'],
    ['a property', [2108, `Property Empty0 is violated by the initial state:\n${first}`], 'property'],
  ] as const)('shows the initial state that violates %s', async (_, message, result) => {
    const files = { ...counter, 'Counter.tla': counterSpec.replace('Small ==', 'Empty0 == x # 0\nSmall ==') };
    const folder = recordedIn(files, {
      messages: [[2189, 'Computing initial states...'], message, finished],
      code: 12,
    });
    const { code, report } = await jsonOf(
      folder,
      ...engine,
      result === 'property' ? '--prop' : '--inv',
      'Empty0',
    );
    const numbers = { distinct: 1, generated: 1, depth: 1, initial: 1, traceLength: 1 };
    expect(report).toMatchObject({ result, violated: 'Empty0', notes: [], ...numbers });
    expect(code).toBe(12);
  });

  it('maps a failure that only TLC has to source labels', async () => {
    const own = await ownReport(counter, 'Counter.tla', '--inv', 'Small');
    const messages: readonly Message[] = [
      ...initialStates(),
      [2178, 'Overflow when computing 2147483647+1'],
      behaviour,
      ...stateMessages(own.trace),
      ...figures('12', '9', 5),
    ];
    const { code, report } = await reportOf({ messages, code: 255 });
    expect([code, report['notes']]).toEqual([
      75,
      ['The built-in engine can evaluate the expression that fails in TLC'],
    ]);
    expect((report['trace'] as OwnTrace).states).toEqual(own.trace.states);
  });

  async function failing(recorded: Recorded): Promise<Outcome> {
    return runIn(recordedIn(counter, recorded), ...engine);
  }

  it('quotes a TLC parse error with its line and exits with 1', async () => {
    const { code, out, error } = await failing({
      complaint:
        '***Parse Error***\nEncountered "====" at line 2, column 1 and token "+" \n\n\n\nFatal errors\n',
      messages: [[3002, 'Parsing or semantic analysis failed.'], finished],
      code: 150,
    });
    expect([code, out]).toEqual([1, '']);
    expect(error).toBe(
      'mpcal-ts: TLC exited with code 150 without a verdict:\n***Parse Error***\n' +
        'Encountered "====" at line 2, column 1 and token "+"\n\nFatal errors\n' +
        'Line 2 of the translation: EXTENDS Naturals\n',
    );
  });

  it('reports a configuration that TLC cannot read and exits with 1', async () => {
    const message = 'The invariant Missing specified in the configuration file\nis not defined.';
    const { code, error } = await failing({ messages: [[2229, message], finished], code: 151 });
    expect([code, error]).toEqual([1, `mpcal-ts: TLC exited with code 151 without a verdict:\n${message}\n`]);
  });

  it('quotes a pcal.trans error and exits with 1', async () => {
    const { code, error } = await failing({
      translation: 'Unrecoverable error:\n -- Missing label at line 9\n',
    });
    expect(code).toBe(1);
    expect(error).toContain('pcal.trans failed to translate the PlusCal form');
    expect(error).toContain('Missing label at line 9');
  });

  it('reports the progress of a killed TLC and exits with 1', async () => {
    const messages = [...initialStates(), progress('129,143', '30,613', 10)];
    const { code, error } = await failing({ messages, isKilled: true });
    expect(code).toBe(1);
    expect(error).toBe(
      'mpcal-ts: TLC was killed by SIGKILL without a verdict; it had found 30,613 states and no violation\n',
    );
  });

  it('reports that Java is missing and exits with 1', async () => {
    const folder = recordedIn(counter, {});
    vi.stubEnv('PATH', join(folder, 'nothing'));
    const { code, error } = await runIn(folder, ...engine);
    expect(code).toBe(1);
    expect(error).toContain('--engine tlc needs Java, which cannot be run');
  });

  it.each([
    ['--dump', 'dot'],
    ['--checkpoint', 'saved'],
    ['--resume', 'saved'],
    ['--depth', '3'],
    ['--depth-first'],
    ['--memory', '1GB'],
    ['--minimize'],
    ['--coverage'],
    ['--inv', 'x < 2'],
  ])('rejects an option that TLC does not support: %s', async (...args) => {
    const { code, out, error } = await runIn(recordedIn(counter, {}), ...engine, ...args);
    expect([code, out]).toEqual([1, '']);
    expect(error).toMatch(/^mpcal-ts: (?:--engine tlc does not support|TLC takes names)/);
  });

  it('classifies exceptions about invariants, deadlocks and steps', async () => {
    const said = (text: string): Recorded => ({
      messages: [...initialStates(), [1000, `${exception}Error: ${text}`], ...figures('12', '9', 5)],
    });
    const { report, code } = await reportOf(said('Invariant AssertedOften is violated.'));
    expect([code, report['result'], report['violated']]).toEqual([12, 'invariant', 'AssertedOften']);
    expect((await reportOf(said('Deadlock reached.'))).report).toMatchObject({ result: 'deadlock' });
    const action = await reportOf(said('Action property Grows is violated.'));
    expect(action.report).toMatchObject({ result: 'property', violated: 'Grows' });
  });

  describe('the configuration written for TLC', () => {
    const frost = `---- MODULE Frost ----
EXTENDS Naturals, TLC
CONSTANTS Low, Pair, Nodes, a
ASSUME Low < 0
(* --algorithm Frost { variables degrees = Low; { thaw: degrees := degrees + 3; assert TRUE; } } *)
Shown == [warmth |-> degrees]
====
text behind the module
`;

    it('has no unsupported values and no ALIAS', async () => {
      const config =
        'CONSTANTS Low = -2 Nodes = {a, b} Pair = <<a, c>> a = a\nALIAS Shown\nSPECIFICATION Spec\n';
      const folder = recordedIn({ 'Frost.tla': frost, 'Frost.cfg': config }, { messages: ok });
      expect((await runIn(folder, 'check', 'Frost.tla', '--engine', 'tlc')).error).toBe('');
      const given = (name: string): string => readFileSync(join(folder, 'bin', name), 'utf8');
      expect(given('Frost.cfg')).toBe(
        'CONSTANTS Low <- Given_Low Nodes = {a, b} Pair <- Given_Pair a = a\n\nSPECIFICATION Spec\n\n\nCONSTANT c = c\n',
      );
      expect(given('Frost.tla')).toBe(
        frost.replace(
          '====',
          '\nCONSTANTS c\nGiven == INSTANCE GivenValues\nGiven_Low == Given!Value_Low\nGiven_Pair == Given!Value_Pair\n====',
        ),
      );
      expect(given('GivenValues.tla')).toBe(
        '---- MODULE GivenValues ----\nEXTENDS Integers, TLC\nCONSTANTS a, c\nValue_Low == -2\nValue_Pair == <<a, c>>\n====\n',
      );
    });

    it('names the specification that our engine assumes by default', async () => {
      const folder = recordedIn({ 'Relay.tla': mpcal }, { messages: ok });
      await runIn(folder, 'check', 'Relay.tla', '--engine', 'tlc');
      expect(readFileSync(join(folder, 'bin', 'Relay.cfg'), 'utf8').trim()).toBe('SPECIFICATION Spec');
    });
  });

  it('extends the modules that the translation needs', async () => {
    // The spec is plain PlusCal, although a comment mentions --mpcal.
    const spec = counterSpec.replace('  put:', '  put: \\* no --mpcal\n    assert TRUE;');
    const folder = recordedIn({ ...counter, 'Counter.tla': spec }, { messages: ok });
    expect((await runIn(folder, ...engine)).code).toBe(0);
    expect(readFileSync(join(folder, 'bin', 'Counter.tla'), 'utf8')).toContain('EXTENDS Naturals, TLC\n');
  });

  it('finds modules in folders on the class path', async () => {
    const spec = counterSpec.replace('EXTENDS Naturals', 'EXTENDS Naturals, Beyond');
    const folder = recordedIn({ ...counter, 'Counter.tla': spec }, { messages: ok });
    mkdirSync(join(folder, 'more'));
    writeFileSync(join(folder, 'more', 'Beyond.tla'), '---- MODULE Beyond ----\nBeyondAll == 7\n====\n');
    vi.stubEnv('TLA2TOOLS_JAR', ['tla2tools.jar', 'more'].join(delimiter));
    expect((await runIn(folder, ...engine)).error).toBe('');
    expect(readFileSync(join(folder, 'arguments'), 'utf8')).toContain(
      `-cp ${folder}/tla2tools.jar${delimiter}${folder}/more `,
    );
    expect(readFileSync(join(folder, 'bin', 'Beyond.tla'), 'utf8')).toContain('BeyondAll');
    vi.stubEnv('TLA2TOOLS_JAR', ['tla2tools.jar', 'nowhere'].join(delimiter));
    expect((await runIn(folder, ...engine)).error).toContain('names nowhere, which does not exist');
  });
});
