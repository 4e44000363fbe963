/** A real host may stop before it has made all the calls of a model. */
import { describe, expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const tla = String.raw;

const answer = (call: string): string => `api := [id |-> ${call}.id, reply |-> 0]`;

const inPairs = `one: first := api; two: second := api; ${answer('first')}; last: ${answer('second')}; goto one`;
const inTurn = `one: first := api; two: ${answer('first')}; goto one`;

function server(body: string, most: number, properties = ['Answered']): Case {
  return {
    algorithm: tla`archetype Server(ref api) variables first, second; { ${body} }
      variables calls = NewEndpoint({"a", "b"}, ${most});
      fair process (S = 1) == instance Server(ref calls) mapping @1 via Endpoint;`,
    units: tla`Answered == []<>(OpenCalls(calls) = {})
      AllServed == <>(Cardinality(AnsweredCalls(calls)) = ${most})
      Both == AllServed /\ Answered`,
    options: { properties },
  };
}

async function assumptionsOf(given: Case): Promise<readonly string[]> {
  const { result, noteDetails } = await reportOf(given);
  expect(result).toBe('ok');
  return noteDetails
    .filter(({ text }) => text.includes('the host makes all calls'))
    .map(({ kind, text }) => `${kind}: ${text.replace(/^.*?\. |\. To see.*/gu, '')}`);
}

const afterOne = (property: string): string =>
  `host: If it stops after 1 of them, the property ${property} is violated`;

describe('a property that needs a later call', () => {
  it('is named in the verdict, and its remedy shows the trace', async () => {
    expect(await assumptionsOf(server(inPairs, 2))).toEqual([afterOne('Answered')]);
    expect((await reportOf(server(inPairs, 1))).result).toBe('property');
  });

  it('is a doubt with settings', async () => {
    const given = server(inPairs, 2);
    const options = { ...given.options, ...(await withSettings('{}')) };
    expect(await notesOf('fewer-calls', { ...given, options })).toHaveLength(1);
  });

  it('is found beside a property that plainly needs all calls', async () => {
    expect(await assumptionsOf(server(inPairs, 2, ['AllServed']))).toEqual([]);
    expect(await assumptionsOf(server(inPairs, 2, ['AllServed', 'Answered']))).toEqual([
      afterOne('Answered'),
    ]);
  });

  it('is found under a SYMMETRY', async () => {
    const given = server(inPairs, 2);
    const symmetric: Case = {
      ...given,
      algorithm: given.algorithm.replace('{"a", "b"}', 'Requests'),
      constants: 'Requests',
      units: `${given.units}\nSwaps == Permutations(Requests)`,
      config: 'CONSTANT Requests = {a, b} SYMMETRY Swaps',
    };
    expect(await assumptionsOf(symmetric)).toEqual([afterOne('Answered')]);
  });

  it('is found beside such a conjunct', async () => {
    expect(await assumptionsOf(server(inPairs, 2, ['Both']))).toEqual([afterOne('Both')]);
  });

  it('is found if only one endpoint of a map gets a call', async () => {
    const algorithm = tla`archetype Desk(ref net[_], ref api[_]) variables token; {
        start: if (self = 1) { goto serve };
        wait: token := net[self];
        serve: with (call1 = api[self]) { api[self] := [id |-> call1.id, reply |-> 0] }; net[3 - self] := 0; goto wait;
      }
      variables network = NewMailboxes(1..2), calls = [desk \in 1..2 |-> NewEndpoint({"ticket"}, 3)];
      fair process (D \in 1..2) == instance Desk(ref network[_], ref calls[_])
        mapping @1[_] via TcpMailbox mapping @2[_] via Endpoint;`;
    const units = tla`Answered == \A desk \in 1..2 : []<>(OpenCalls(calls[desk]) = {})`;
    expect(await assumptionsOf({ algorithm, units, options: { properties: ['Answered'] } })).toEqual([
      afterOne('Answered'),
    ]);
  });

  it('is found for the inputs of a channel that an instance creates', async () => {
    const algorithm = tla`archetype Batcher(ref in) variables batch = <<>>; {
        take: batch := Append(batch, in);
        flush: if (Len(batch) = 2) { batch := <<>> }; goto take;
      }
      fair process (B = 1) == instance Batcher(NewInputChannel({1}, 4)) mapping @1 via InputChannel;`;
    const units = 'Flushed == batch # <<>> ~> batch = <<>>';
    expect(await assumptionsOf({ algorithm, units, options: { properties: ['Flushed'] } })).toEqual([
      afterOne('Flushed'),
    ]);
  });
});

it('a server that answers each call by itself gets no note', async () => {
  expect(await assumptionsOf(server(inTurn, 3, ['Answered', 'AllServed']))).toEqual([]);
});

it('the verdict says how far the search with fewer calls got', async () => {
  expect(await assumptionsOf(server(inTurn, 11))).toEqual([
    expect.stringMatching(/^scope: Liveness was not checked with fewer, apart from up to \d+$/u),
  ]);
});

it.each([
  [tla`[key \in 1..8000 |-> NewEndpoint({"a"}, 1)]`, ''],
  [tla`<<NewEndpoint({"a"}, 1000)>>`, ', apart from up to 31'],
])('a tiny model with %s gets few searches', async (endpoints, tried) => {
  const algorithm = tla`archetype Server(ref api[_]) { one: with (c = api[1]) api[1] := [id |-> c.id, reply |-> 0] }
    variables calls = ${endpoints};
    fair process (S = 1) == instance Server(ref calls[_]) mapping @1[_] via Endpoint;`;
  const options = { properties: ['[]<>(OpenCalls(calls[1]) = {})'] };
  expect(await assumptionsOf({ algorithm, options })).toEqual([
    `scope: Liveness was not checked with fewer${tried}`,
  ]);
});

it("the verdict says that the inputs of a user's own macro were not lowered", async () => {
  const algorithm = tla`mapping macro Inputs {
      read { await $variable > 0; $variable := $variable - 1; yield 1; }
      write { yield $variable; }
    }
    archetype Reader(ref in) variables got = 0; { take: while (TRUE) { got := in } }
    variables inputs = 2;
    fair process (R = 1) == instance Reader(ref inputs) mapping @1 via Inputs;`;
  const options = {
    properties: ['<>(got = 1)'],
    ...(await withSettings('macros: { Inputs: InputChannel }')),
  };
  expect(await assumptionsOf({ algorithm, options })).toEqual(['scope: Liveness was not checked with fewer']);
});
