import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { memorySurroundings } from '../../checker/index.ts';
import type { CheckReport } from '../../checker/index.ts';
import { setOutputHook } from '../../runtime/tla/index.ts';
import { checked } from './checked.ts';
import { ndjson, raftEvents } from './raft-log/events.ts';

const tla = String.raw;

describe('a Raft log', () => {
  const textOf = (name: string): string => readFileSync(new URL(`raft-log/${name}`, import.meta.url), 'utf8');
  const validate = (events: readonly unknown[]): Promise<CheckReport> =>
    checked(textOf('ReplicasLog.tla'), textOf('ReplicasLog.cfg'), {
      modules: { Replicas: textOf('Replicas.tla') },
      invariants: ['Agreement', 'Durable', 'LogMatching'],
      properties: ['Refines'],
      surroundings: memorySurroundings(new Map([['raft.ndjson', ndjson(events)]])),
    });

  it('a correct log is accepted, and a constant that prints is evaluated once', async () => {
    const printed: string[] = [];
    setOutputHook((line) => printed.push(line));
    onTestFinished(() => setOutputHook(undefined));
    expect(await validate(raftEvents(100))).toMatchObject({ result: 'ok', distinct: 101 });
    expect(printed).toHaveLength(1);
  });

  it('a wrong log is rejected with a trace that ends before the bad line', async () => {
    const { violated, trace } = await validate(
      raftEvents(30).map((event, index) => (index === 21 ? { ...event, commit: 7 } : event)),
    );
    expect(violated).toBe('Matched');
    expect(trace?.states.at(-1)?.values.get('line')).toBe(22);
    expect(trace?.states.at(-1)?.step?.label).toBe('Received');
  });
});

describe('a specification that indexes its log by TLCGet("level")', () => {
  const spec = tla`---- MODULE CounterLog ----
EXTENDS Integers, Sequences, TLC, Json
CONSTANT File
VARIABLE count
Log == ndJsonDeserialize(File)
line == Log[TLCGet("level")]
Init == count = Log[1].now
Next == TLCGet("level") < Len(Log) /\ \E by \in 1..2 : count' = count + by /\ count' = line'.now
Small == count < 5
Accepted == TLCGet("stats").diameter = Len(Log)
====`;
  const validate = (content: string | Uint8Array | undefined): Promise<CheckReport> => {
    const folder = mkdtempSync(join(tmpdir(), 'logs-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, 'log');
    if (content !== undefined) writeFileSync(path, content);
    const config = 'INVARIANT Small POSTCONDITION Accepted CHECK_DEADLOCK FALSE';
    return checked(spec, `CONSTANT File = ${JSON.stringify(path)} ${config}`);
  };
  const counts = (...values: number[]): string => ndjson(values.map((now) => ({ now })));

  it('accepts a log written on Windows', async () => {
    const text = `\ufeff${counts(0, 2, 3).replaceAll('\n', '\r\n\r\n')}`;
    expect(await validate(Buffer.from(text, 'utf16le'))).toMatchObject({ result: 'ok', distinct: 3 });
  });

  it('rejects a log by its postcondition', async () => {
    expect(await validate(counts(0, 1, 4))).toMatchObject({ result: 'assumption', violated: 'Accepted' });
  });

  it('gets a counterexample with its choices', async () => {
    const { trace } = await validate(counts(0, 2, 3, 5));
    expect(trace?.states.map(({ step }) => step?.choices[0]?.value)).toEqual([undefined, 2, 1, 2]);
  });

  it.each([
    ['{"now": 2}\n{"now": ', /Line 2 of .*log is not JSON.*one JSON value on each line.*Spec.tla:5:8/s],
    [undefined, /Cannot read the file .*log: it does not exist.*working directory.*Spec.tla:5:8/s],
  ])('reports the unreadable log %j', async (content, message) => {
    expect(await validate(content)).toMatchObject({
      result: 'error',
      message: expect.stringMatching(message),
    });
  });
});

describe('the modules of trace specifications', () => {
  const assuming = (formula: string): Promise<CheckReport> => {
    const spec = tla`---- MODULE Assumed ----
EXTENDS Integers, Sequences, TLC, Json, IOUtils, CSV, VectorClocks, DyadicRationals
Text(flag) == [format |-> "TXT", charset |-> "UTF-8", openOptions |-> <<"CREATE", flag>>]
Clocks == <<[a |-> 1, b |-> 2], [a |-> 1], [b |-> 1]>>
Same(x) == x
ASSUME ${formula}
====`;
    const files = new Map([['numbers', '[18446744073709551615, "1e999", 1e999, -1.5, 1700000000000]']]);
    return checked(spec, '', { surroundings: memorySurroundings(files, { N: '-12', KEY: 'hidden' }) });
  };

  it.each([
    tla`atoi(IOEnv.N) = -12 /\ DOMAIN IOEnv = {"N", "KEY"} /\ zeroPadN(7, 3) = "007" /\ JavaTime \in Nat`,
    tla`JsonDeserialize("numbers") = <<"18446744073709551615", "1e999", "1e999", -1, 1699999999999 + 1>>`,
    tla`\A n \in 1..2 : JsonSerialize("f", [a |-> n]) /\ JsonDeserialize("f").a = n`,
    tla`ndJsonSerialize("f", Clocks) /\ ndJsonDeserialize("f") = Clocks`,
    tla`(\A t \in {"a", "b"} : Serialize(t, "f", Text("APPEND")).exitValue = 0) /\ Deserialize("f", Text("")).stdout = "ab"`,
    tla`Serialize("", "numbers", Text("CREATE_NEW")).exitValue = 1 /\ Deserialize("f", Text("")).exitValue = 1`,
    tla`\A n \in 0..1 : CSVRecords("f") = n /\ CSVWrite("%2$s#%1$s", <<1, 2>>, "f") /\ CSVRead(<<"a", "b">>, "#", "f")[n + 1].a = "2"`,
    tla`~IsCausalOrder(Clocks, Same) /\ IsCausalOrder(CausalOrder(Clocks, Same, Same, LAMBDA c : DOMAIN c), Same)`,
    tla`Add(Half(One), Half(One)) = One /\ PrettyPrint(Add(Half(Half(One)), Half(One))) = "3/4"`,
    tla`\A k \in 0..3, s \in [1..3 -> 1..2] : (SubSeq(s, 1, k) = SubSeq(<<1, 1, 1>>, 1, k)) <=> \A i \in 1..k : s[i] = 1`,
    tla`{k \in 0..3 : SubSeq(<<1, 2, 3>>, 1, k) = SubSeq(<<1, 0, 3>>, 1, k)} = 0..1`,
  ])('the modules satisfy %s', async (formula) => {
    expect((await assuming(formula)).message).toMatch(/^All assumptions hold/);
  });

  it('a missing environment variable is named without revealing the others', async () => {
    const { message } = await assuming('IOEnv.LOG = ""');
    expect(message).toContain('The environment variable LOG is not set');
    expect(message).not.toContain('hidden');
  });
});
