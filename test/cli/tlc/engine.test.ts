import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { counterConfig, counterSpec, folderWith, jsonOf } from '../check-spec.ts';
import { runIn } from '../harness.ts';
import { folderWithJava, folderWithRecording, recording } from './fake-java.ts';
import { mayEnd, moduleOf, relay, scenarios, stairs } from './scenarios.ts';

const counter = { 'Counter.tla': counterSpec, 'Counter.cfg': counterConfig };
const engine = ['check', 'Counter.tla', '--engine', 'tlc'] as const;
const onStairs = ['check', 'Stairs.tla', '--engine', 'tlc'] as const;
const ok = recording('ok');

describe('mpcal-ts check --engine tlc', () => {
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  it.each([
    ['', 'set TLA2TOOLS_JAR to the path of tla2tools.jar'],
    ['/nowhere/tla2tools.jar', 'names /nowhere/tla2tools.jar, which does not exist'],
  ])('exits with 1 if TLA2TOOLS_JAR is "%s"', async (jar, expected) => {
    vi.stubEnv('TLA2TOOLS_JAR', jar);
    const { code, error } = await runIn(folderWith(counter), ...engine);
    expect([code, error]).toEqual([1, expect.stringContaining(expected)]);
  });

  it('runs pcal.trans and then TLC in tool mode on the spec and its configuration', async () => {
    const folder = folderWithRecording(counter, ok);
    await runIn(folder, ...engine, '--workers', '2', '--inv', 'Small', '--const', 'Max=4');
    const [translator, checker] = readFileSync(join(folder, 'arguments'), 'utf8').split('\n');
    expect(translator).toContain(`-cp ${folder}/tla2tools.jar pcal.trans -nocfg Counter.tla`);
    expect(checker).toMatch(
      / tlc2.TLC -workers 2 -tool -checkpoint 0 -deadlock -config \S+Counter.cfg \S+Counter.tla$/,
    );
    const config = readFileSync(join(folder, 'bin', 'Counter.cfg'), 'utf8');
    expect(config).toContain('INVARIANT Small');
    expect(config).toContain('CONSTANTS Max=4 Broken = FALSE');
    expect(config.match(/\bMax\b/g)).toHaveLength(1);
  });

  it('runs only TLC on plain TLA+, in the working directory', async () => {
    const folder = folderWithRecording(stairs('', mayEnd), recording('ok-plain'), 'touch ran-here');
    expect((await runIn(folder, ...onStairs)).code).toBe(0);
    expect(readFileSync(join(folder, 'arguments'), 'utf8')).not.toContain('pcal.trans');
    expect(existsSync(join(folder, 'ran-here'))).toBe(true);
  });

  it('gives TLC the PlusCal form of Modular PlusCal, also in an extended module', async () => {
    const folder = folderWithRecording(scenarios['invariant-in-extending-module']?.files ?? {}, ok);
    const { code, error } = await runIn(folder, 'check', 'MC.tla', '--engine', 'tlc', '--no-warnings');
    expect([code, error]).toEqual([0, '']);
    expect(readFileSync(join(folder, 'bin', 'Relay.tla'), 'utf8')).toContain('--algorithm Relay');
    expect(readFileSync(join(folder, 'arguments'), 'utf8')).toContain('pcal.trans -nocfg Relay.tla');
  });

  it('gives TLC a copy of the module Resources, and refuses liveness under @fair', async () => {
    const block =
      'archetype A(ref t) { l: (* @fair *) await t } fair process (P = 1) == instance A(NewTimer) mapping @1 via Timer;';
    const files = {
      'Fair.tla': moduleOf('Fair', `EXTENDS Types\n(* --mpcal Fair { ${block} } *)`),
      'Types.tla': moduleOf('Types', 'EXTENDS Resources'),
    };
    const folder = folderWithRecording(files, ok);
    const args = ['check', 'Fair.tla', '--engine', 'tlc'] as const;
    expect((await runIn(folder, ...args)).code).toBe(0);
    expect(readFileSync(join(folder, 'bin', 'Types.tla'), 'utf8')).toContain('NewTimer ==');
    const { code, error } = await runIn(folder, ...args, '--prop', 'Termination');
    expect([code, error]).toEqual([1, expect.stringContaining('TLC cannot assume the fairness of @fair')]);
  });

  it.each([
    ['await t >= 2', [], 'TLC found nothing wrong;'],
    ['await t <= 2', [], 'Wait.tla:3 choose what Clock gives'],
    ['with (now = t) { if (now > 2) { await FALSE } }', [], 'choose what Clock gives'],
    ['await t >= 2', ['--prop', 'Ends'], 'lets TimeIsUp excuse'],
    ['await t >= 2', ['--inv', 'Early'], 'time stands still'],
  ])('says what TLC has left out for %s %j', async (body, flags, expected) => {
    const block = `archetype A(ref t) { l: ${body} } variables v = NewClock(3); fair process (P = 1) == instance A(ref v) mapping v via Clock;`;
    const text = `EXTENDS Resources\n(* --mpcal Wait { ${block} } *)\nEnds == <>TimeIsUp(v)\nEarly == v.now < 9`;
    const folder = folderWithRecording({ 'Wait.tla': moduleOf('Wait', text) }, ok);
    expect((await runIn(folder, 'check', 'Wait.tla', '--engine', 'tlc', ...flags)).out).toContain(expected);
  });

  it.each([
    ['either { await t } or { t := FALSE; goto l }', 'restarted again and again'],
    ['if (t) { t := FALSE; goto l }', 'TLC found nothing wrong\n'],
  ])('says whether a restart may hold off the timer in %s', async (body, expected) => {
    const block = `archetype A(ref t) { l: ${body} } fair process (P = 1) == instance A(NewTimer) mapping @1 via Timer;`;
    const text = `EXTENDS Resources\n(* --mpcal Wait { ${block} } *)`;
    const folder = folderWithRecording({ 'Wait.tla': moduleOf('Wait', text) }, ok);
    const { out } = await runIn(folder, 'check', 'Wait.tla', '--engine', 'tlc', '--prop', 'Termination');
    expect(out).toContain(expected);
  });

  it('gives TLC the modules beside the spec and those of --module-path', async () => {
    const folder = folderWithRecording(counter, ok);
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

  it('prints the output of the spec before the report', async () => {
    const folder = folderWithRecording(stairs('', mayEnd), recording('ok-printing'));
    expect((await runIn(folder, ...onStairs)).out).toMatch(/^<<"x is", 3>>\n./);
  });

  it('does not call a search with random steps ok', async () => {
    const files = stairs('', mayEnd, "x' = RandomElement(0..5)");
    const { report } = await jsonOf(folderWithRecording(files, recording('ok-plain')), ...onStairs);
    expect(report).toMatchObject({
      result: 'incomplete',
      message: expect.stringContaining('at random') as unknown,
    });
  });

  it("passes on TLC's warnings", async () => {
    const files = scenarios['property-initially']?.files ?? {};
    const { report } = await jsonOf(folderWithRecording(files, recording('property-initially')), ...onStairs);
    expect(report['notes']).toEqual([
      expect.stringContaining('TLC warns: The formula Begins is a state-level'),
    ]);
  });

  it('says that TLC tests no annotations', async () => {
    const files = { ...counter, 'Counter.tla': counterSpec.replace('====', '\\* @values Max: Nat\n====') };
    const { report } = await jsonOf(folderWithRecording(files, ok), ...engine);
    expect(report['notes']).toContainEqual(expect.stringContaining('TLC does not test the types'));
  });

  it('shows the raw TLC trace if the source has no such behaviour', async () => {
    const files = stairs('Down == x = 0', 'INVARIANT Down', "x' = 77");
    const folder = folderWithRecording(files, recording('invariant-after-one-step'));
    const { code, report } = await jsonOf(folder, ...onStairs);
    expect([code, report['trace']]).toEqual([12, null]);
    expect(report['notes']).toContainEqual(expect.stringContaining('could not be replayed on the source'));
    expect(report['notes']).toContainEqual(expect.stringContaining('x = 1'));
  });

  it('quotes an error of its parser with the line, and exits with 1', async () => {
    const files = stairs('THEOREM Unknown = 1', mayEnd);
    const folder = folderWithRecording(files, recording('unknown-name'), 'exit 150');
    const { code, out, error } = await runIn(folder, ...onStairs);
    expect([code, out]).toEqual([1, '']);
    expect(error).toMatch(/^mpcal-ts: TLC exited with code 150 without a verdict:\n[^]*Unknown operator/);
    expect(error).toContain('Line 6 of Stairs, as TLC read it: THEOREM Unknown = 1\n');
  });

  it('quotes a failed pcal.trans and exits with 1', async () => {
    const { code, error } = await runIn(folderWithJava(counter, ['echo its words; exit 1']), ...engine);
    expect([code, error]).toEqual([
      1,
      'mpcal-ts: pcal.trans failed to translate the PlusCal form:\nits words\n',
    ]);
  });

  it('reports the progress of a killed TLC and exits with 1', async () => {
    const long = recording('distributed-lost-worker');
    const folder = folderWithRecording(counter, long.slice(0, long.indexOf('No error')), 'kill -9 $$');
    const { code, error } = await runIn(folder, ...engine);
    expect(code).toBe(1);
    expect(error).toMatch(
      /TLC was killed by SIGKILL without a verdict; it had found [\d,]+ states and no violation/,
    );
  });

  it('reports that Java is missing and exits with 1', async () => {
    const folder = folderWithRecording(counter, '');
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
    ['--big-integers'],
    ['--inv', 'x < 2'],
  ])('rejects an option that TLC does not support: %s', async (...args) => {
    const { code, out, error } = await runIn(folderWithRecording(counter, ''), ...engine, ...args);
    expect([code, out]).toEqual([1, '']);
    expect(error).toMatch(/^mpcal-ts: (?:--engine tlc does not support|TLC takes names)/);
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
      const folder = folderWithRecording({ 'Frost.tla': frost, 'Frost.cfg': config }, ok);
      expect((await runIn(folder, 'check', 'Frost.tla', '--engine', 'tlc')).error).toBe('');
      const given = (name: string): string => readFileSync(join(folder, 'bin', name), 'utf8');
      expect(given('Frost.cfg')).toBe(
        'CONSTANTS Low <- Given_Low Nodes = {a, b} Pair <- Given_Pair a = a\n\nSPECIFICATION Spec\n\nCONSTANT defaultInitValue = defaultInitValue\n\nCONSTANT c = c\n',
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
      const folder = folderWithRecording({ 'Relay.tla': relay }, ok);
      await runIn(folder, 'check', 'Relay.tla', '--engine', 'tlc');
      expect(readFileSync(join(folder, 'bin', 'Relay.cfg'), 'utf8')).toContain('SPECIFICATION Spec');
    });
  });

  it('extends the modules that the translation needs', async () => {
    // The spec is plain PlusCal, although a comment mentions --mpcal.
    const spec = counterSpec.replace('  put:', '  put: \\* no --mpcal\n    assert TRUE;');
    const folder = folderWithRecording({ ...counter, 'Counter.tla': spec }, ok);
    expect((await runIn(folder, ...engine)).code).toBe(0);
    expect(readFileSync(join(folder, 'bin', 'Counter.tla'), 'utf8')).toContain('EXTENDS Naturals, TLC\n');
  });

  it('finds modules in folders on the class path', async () => {
    const spec = counterSpec.replace('EXTENDS Naturals', 'EXTENDS Naturals, Beyond');
    const folder = folderWithRecording({ ...counter, 'Counter.tla': spec }, ok);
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
