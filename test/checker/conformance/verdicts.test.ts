import { describe, expect, it } from 'vitest';
import { conformanceText, validateRun } from '../../../checker/index.ts';
import type { ConformanceReport, ValidationOptions } from '../../../checker/index.ts';
import { logsOf } from './log-lines.ts';
import { parsed, specOf } from './mail.ts';
import type { Recorded } from './recordings.ts';
import { end, missing, recordings } from './recordings.ts';

/** The desk sells one seat too many. */
const tickets = specOf(
  'tickets',
  `---- MODULE tickets ----
EXTENDS Naturals, Sequences
CONSTANTS Desk, Customers
(* --mpcal tickets {
  mapping macro Mailbox {
    read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m; } }
    write { yield Append($variable, $value); }
  }
  archetype ADesk(ref net[_]) variables sold = 0; {
    serve: while (TRUE) { with (customer = net[self]) { sold := sold + 1; net[customer] := sold; } }
  }
  archetype ACustomer(ref net[_], ref ticket[_]) { ask: net[Desk] := self; receive: ticket[self] := net[self]; }
  variables network = [id \\in {Desk} \\cup Customers |-> <<>>], seat = [c \\in Customers |-> 0];
  process (TheDesk = Desk) == instance ADesk(ref network[_]) mapping network[_] via Mailbox;
  process (Customer \\in Customers) == instance ACustomer(ref network[_], ref seat[_]) mapping network[_] via Mailbox;
} *)
NotOversold == \\A c \\in Customers : seat[c] <= 2
====`,
  'CONSTANTS Desk = 0 Customers = {1, 2, 3} INVARIANT NotOversold',
);

/** The first message of each customer carries no clock. */
function sale(customers: readonly (number | string)[], desk: number | string = 0): Recorded[] {
  const serve = customers.map(
    (id, at) => `serve -> serve: receive net[${desk}] = ${id}; write net[${id}] = ${at + 1}`,
  );
  return [
    { of: `ADesk(${desk})@d`, lines: [...serve, end] },
    ...customers.map((id, at) => ({
      of: `ACustomer(${id})@c${at}`,
      lines: [
        `ask -> receive: write net[${desk}] = ${id}`,
        `receive -> Done: receive net[${id}] = ${at + 1}; write ticket[${id}] = ${at + 1} | ADesk(${desk})@d:${at + 1}`,
        end,
      ],
    })),
  ];
}

function validated(contexts: readonly Recorded[], options: ValidationOptions = {}): ConformanceReport {
  return validateRun(tickets, recordings(contexts), options);
}

const [desk, ...customers] = sale([1, 2, 3]) as [Recorded, ...Recorded[]];
const deskWith = (...lines: readonly Recorded['lines'][number][]): Recorded[] => [
  { ...desk, lines },
  ...customers,
];

describe('a run with missing events', () => {
  const [first = '', second = '', third = ''] = desk.lines;

  it.each([
    ['a missing file', customers],
    ['a missing line in the middle', deskWith(first, missing, third)],
    ['a missing line before an orderly end', deskWith(first, second, end)],
    ['a long missing tail', deskWith(first)],
    ["a log at the recorder's default limit", deskWith(first, second, { stopped: 'limit', default: true })],
  ])('has no verdict for %s, unless the user accepts that', (_name, contexts) => {
    expect(validated(contexts).result).toBe('undecided');
    expect(validated(contexts, { partial: true }).result).toBe('conforms');
  });

  it.each([
    ['a short tail that a crash cut off', deskWith(first, second)],
    ['a limit that the user set', deskWith(first, { stopped: 'limit' })],
  ])('conforms despite %s', (_name, contexts) => {
    expect(validated(contexts)).toMatchObject({
      result: 'conforms',
      message: expect.stringContaining('not judged'),
    });
  });

  it('does not blame a mailbox for a message from a process without a log', () => {
    const report = validated([desk, ...customers.slice(0, 2)]);
    expect(report.result).toBe('undecided');
    expect(conformanceText(report)).toContain('a message from ACustomer(3)');
    expect(conformanceText(report)).not.toContain('Fix the binding');
  });

  it('with ids from the logs, blames the mailbox for a repeated message, but not for an unknown one', () => {
    const [twice, first] = sale(['"h:1"', '"h:1"'], '"h:0"') as [Recorded, Recorded];
    expect(validated([twice, first]).result).toBe('differs');
    expect(validated(sale(['"h:1"', '"h:2"'], '"h:0"').slice(0, 2)).result).toBe('undecided');
  });

  it('does not take an equal message to another mailbox for the unknown one', () => {
    // The desk has sent the ticket 1 to the customer 2 when it hears of the customer 1.
    const report = validated(sale([2, 1]).slice(0, 2), { ids: ['Customers'] });
    expect(report.result).toBe('undecided');
    expect(conformanceText(report)).toContain('a message from a process without a log');
  });

  it.each([
    ['has only begun', []],
    ['lacks its first event', [missing, ...(customers[2]?.lines.slice(1) ?? [])]],
  ])('names only the sender whose log %s', (_name, lines) => {
    const report = validated([desk, ...customers.slice(0, 2), { of: 'ACustomer(3)@c2', lines }]);
    expect([report.result, report.notes.at(-1)]).toEqual([
      'undecided',
      'The stuck event may have read a message from ACustomer(3). Add the missing logs.',
    ]);
  });

  it.each([
    ['is torn', 'undecided'],
    ['is whole', 'differs'],
  ])('with a message that no log has sent, and a sender whose last line %s, is %s', (line, result) => {
    const asking = { of: 'ACustomer(1)@c0', lines: ['ask -> receive: write net[0] = 1'] };
    const silent = [2, 3].map((id) => ({ of: `ACustomer(${id})@c${id}`, lines: [end] }));
    const logs = recordings([{ ...desk, lines: [first, second, end] }, asking, ...silent]);
    if (line === 'is torn') Object.assign(logs[1] ?? {}, { torn: { file: logs[1]?.file, line: 3 } });
    expect(validateRun(tickets, logs).result).toBe(result);
  });

  it('rejects a wrong reply although a process has no log', () => {
    const wrong = { ...desk, lines: ['serve -> serve: receive net[0] = 1; write net[1] = 9', end] };
    const asking = { of: 'ACustomer(1)@c0', lines: ['ask -> receive: write net[0] = 1', end] };
    expect(validated([wrong, asking]).result).toBe('differs');
  });

  it('blames the mailbox if every sender has a log', () => {
    expect(validated([desk, ...customers.slice(0, 2), { of: 'ACustomer(3)@c2', lines: [end] }]).result).toBe(
      'differs',
    );
  });
});

describe('a run that follows the spec', () => {
  it('fails a strict validation if it violates an invariant', () => {
    expect(validated([desk, ...customers])).toMatchObject({
      result: 'conforms',
      warnings: [expect.stringContaining('NotOversold: seat[c] <= 2 is FALSE where c = 3')],
    });
    expect(validated([desk, ...customers], { strict: true }).message).toBe(
      'ACustomer(3)@c2.log:3: the run violates the invariant NotOversold',
    );
    expect(validated(sale([1, 2]), { strict: true }).result).toBe('conforms');
  });

  it.each([
    ['a failed assertion', 'assertion failed: sold < 3\n  at sold < 3 (tickets.tla:8:14)', 'differs'],
    ['an error in an expression', 'Head of <<>>\n  at Head(s) (tickets.tla:8:14)', 'differs'],
    ['a full disk', 'no space left', 'conforms'],
  ])('and ends in %s', (_name, cause, result) => {
    const message = `ArchetypeError: ADesk.serve of process 0 failed: ${cause}`;
    expect(validated(deskWith(...desk.lines.slice(0, 3), { stopped: 'failure', message })).result).toBe(
      result,
    );
  });

  it('is reported with the messages that were never received', () => {
    const waiting = customers.map((customer) => ({ ...customer, lines: customer.lines.slice(0, 1) }));
    expect(validated([desk, ...waiting]).notes).toEqual([
      expect.stringMatching(/^Unchecked: the mappings of .* the log does not name the resource/),
      'Sent, but never received: 3 messages (1 to net[1], 1 to net[2], 1 to net[3]).',
      'The run satisfies NotOversold.',
    ]);
  });

  it('may have ids that the program chose', () => {
    const run = sale(['"host:1"', '"host:2"'], '"host:0"');
    expect(validated(run)).toMatchObject({
      result: 'conforms',
      notes: [
        'Ids from the logs: Desk = "host:0", Customers = {"host:1", "host:2"}.',
        expect.stringMatching(/^Unchecked: the mappings of .* the log does not name the resource/),
        'The run satisfies NotOversold.',
      ],
    });
    expect(() => validated(sale([1, 7]))).toThrow('--ids');
    expect(validated(sale([1, 7]), { ids: ['Customers'] }).result).toBe('conforms');
  });
});

describe('a spec with one archetype', () => {
  const store = specOf(
    'store',
    `---- MODULE store ----
EXTENDS TLC
(* --mpcal store {
  archetype AStore(ref rows, ref keys) { put: rows := (keys :> 1) @@ rows; }
  variables data = [k \\in {} |-> 0], key = "a";
  process (Store = 1) == instance AStore(ref data, ref key);
} *)
====`,
  );
  const put = (key: string): ConformanceReport => {
    const does = [
      `read keys = "${key}"`,
      'read rows = [x \\in {} |-> x]',
      `write rows = (("${key}") :> (1))`,
    ];
    return validateRun(store, parsed(logsOf([{ of: 'AStore(1)', step: 'put -> Done', does }])));
  };

  it("reads PGo's notation for an empty function", () => {
    expect(put('a').result).toBe('conforms');
  });

  it('suggests --input for a value that no process writes', () => {
    expect(conformanceText(put('b'))).toMatch(/pass --input\s+AStore\.keys/);
  });
});

it('has no verdict on a run that may differ only by a random draw', () => {
  const rolling = (value: string): ConformanceReport => {
    const dice = specOf(
      'dice',
      `---- MODULE dice ----
      EXTENDS Naturals, TLC
      (* --mpcal dice {
        archetype ADie(ref out) { roll: out := ${value} }
        process (Die = 1) == instance ADie(0);
      } *)
      ====`,
      '',
    );
    return validateRun(dice, recordings([{ of: 'ADie(1)@d', lines: ['roll -> Done: write out = 0', end] }]));
  };
  expect(rolling('IF self = 2 THEN RandomElement(1..6) ELSE 6').result).toBe('differs');
  const report = rolling('RandomElement(1..6)');
  expect(report.result).toBe('undecided');
  expect(conformanceText(report)).toContain('A step draws at random');
});

it.each([
  ['Task', 'NewTask({Ok(0)})'],
  ['Endpoint', 'NewEndpoint({0}, 1)'],
  ['InputChannel', 'NewInputChannel({0}, 1)'],
])(
  'has no verdict if a value from the host of a resource via %s is too long for the log',
  (macro, initial) => {
    const reader = specOf(
      'reader',
      `---- MODULE reader ----
    EXTENDS Resources
    (* --mpcal reader {
      archetype AReader(ref source) { take: await source # <<>> }
      process (Reader = 1) == instance AReader(${initial}) mapping @1 via ${macro};
    } *)
    ====`,
      '',
    );
    const logs = recordings([{ of: 'AReader(1)@r', lines: ['take -> Done: read source = #1a2b3c4d', end] }]);
    expect(() => validateRun(reader, logs)).toThrow('only a digest of the input AReader.source');
  },
);
