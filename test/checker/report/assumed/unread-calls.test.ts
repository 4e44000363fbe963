/** A property on the calls that were read says nothing of a process that has stopped reading. */
import { expect, it } from 'vitest';
import { notesOf, reportOf } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

const mailer = (afterFailure: string, property = '[]<>(Len(sent) = Len(inputs.taken))'): Case => ({
  algorithm: tla`archetype Mailer(ref in, ref out, ref work) variables isBusy = FALSE; {
      take: await ~isBusy; isBusy := TRUE; work := in;
      send: with (result = work) { out := result.ok; isBusy := ~result.ok /\ ${afterFailure} }; goto take;
    }
    variables inputs = NewInputChannel({1}, 2), sent = <<>>;
    fair process (M = 1) == instance Mailer(ref inputs, ref sent, NewTask({Ok(1)}))
      mapping @1 via InputChannel mapping @2 via OutputChannel mapping @3 via Task;`,
  options: { properties: [property] },
});

const stopsIn = async (given: Case): Promise<readonly string[]> =>
  (await notesOf('scope', given)).flatMap((text) => /stop reading (.*) too early/u.exec(text)?.[1] ?? []);

it('names an input channel whose consumer may hang, and the remedy shows the trace', async () => {
  expect(await stopsIn(mailer('TRUE'))).toEqual(['the input channel inputs']);
  expect((await reportOf(mailer('TRUE', '<>(inputs.left = 0)'))).result).toBe('property');
});

it('names no channel whose consumer reads on', async () => {
  expect(await stopsIn(mailer('FALSE'))).toEqual([]);
});

it.each([
  ['quits', 'goto Done'],
  ['hangs', 'goto rest'],
])('names a map of endpoints if one server %s', async (_, jump) => {
  const algorithm = tla`archetype Server(ref api[_], name) {
      serve: with (c = api[name]) { api[name] := [id |-> c.id, reply |-> 0] }; if (name = "a") { goto serve } else { ${jump} };
      rest: await FALSE;
    }
    variables calls = [name \in {"a", "b"} |-> NewEndpoint({0}, 2)];
    fair process (A = 1) == instance Server(ref calls[_], "a") mapping @1[_] via Endpoint;
    fair process (B = 2) == instance Server(ref calls[_], "b") mapping @1[_] via Endpoint;`;
  const options = { properties: ['[]<>(OpenCalls(calls["b"]) = {})'] };
  expect(await stopsIn({ algorithm, options })).toEqual(['the endpoint calls']);
});
