/** Each mapping macro of the module Resources explains a recorded run of its resource, and rejects that of a faulty one. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { validateTrace } from '../../../checker/index.ts';
import * as rt from '../../../runtime/index.ts';
import type { Resource, Value } from '../../../runtime/index.ts';
import { oneIn, sized } from '../../bulk.ts';
import { archetypeOf, load, spec } from '../../compiler/emit/harness.ts';

const tla = String.raw;
const environment = rt.nodeEnvironment();

/** Changes the values that a resource's reads return. `earlier` are the true results of the reads before. */
type Fault = (value: Value, earlier: readonly Value[]) => Value;

interface Case {
  /** The body of an archetype with a variable `x` and the parameter `ref r`, or `ref r[_]` if `isIndexed`. */
  readonly body: string;
  readonly isIndexed?: boolean;
  readonly initial: string;
  readonly make: (folder: string) => Resource | Promise<Resource>;
  readonly fault: Fault;
  /** For a resource that wraps another: the macro of `r`, and the resource of a second parameter `s`, which is tested. */
  readonly second?: readonly [macro: string, make: (first: Resource) => Resource];
}

const repeating: Fault = (value, earlier) => earlier[0] ?? value;
const always =
  (text: string): Fault =>
  () =>
    rt.parseTlaValue(text);

const store = (): rt.DurableStore =>
  new rt.DurableStore(rt.newMemoryStorage(), new rt.Scheduler(environment));

async function mailboxes(make: typeof rt.newRelaxedMailboxes, receiveChanSize: number): Promise<Resource> {
  const hub = await rt.startHub({ environment, listenAddress: '127.0.0.1:0' });
  onTestFinished(() => hub.close());
  return make({ hub, local: [1], addressOf: () => undefined, receiveChanSize });
}

const long = (letter: string): string => `"${letter.repeat(1500)}"`;
const variable = 'a: r := 5; b: x := r; c: r := x + 1; d: x := r;';

const cases: Readonly<Record<string, Case>> = {
  TcpMailbox: {
    isIndexed: true,
    body: 'a: r[1] := "a"; b: r[1] := "b"; c: x := r[1]; d: x := r[1];',
    initial: 'NewBoundedMailboxes({1}, 1)',
    make: () => mailboxes(rt.newTcpMailboxes, 8),
    fault: (value) => (value === 'a' ? 'b' : 'a'),
  },
  RelaxedMailbox: {
    isIndexed: true,
    // The mailbox is full for every second message.
    body: `a: r[1] := "a"; b: r[1] := "lost"; c: x := r[1]; d: r[1] := ${long('b')}; e: r[1] := "lost"; f: x := r[1];
           g: r[1] := "c"; h: x := r[1];`,
    initial: 'NewMailboxes({1})',
    make: () => mailboxes(rt.newRelaxedMailboxes, 1),
    fault: repeating,
  },
  MailboxLength: {
    isIndexed: true,
    body: 'a: r[1] := "a"; b: await s[1] = 1; x := r[1]; c: x := s[1];',
    initial: 'NewMailboxes({1})',
    make: () => mailboxes(rt.newTcpMailboxes, 8),
    second: ['TcpMailbox', (first) => rt.mailboxLength(first as rt.Mailboxes)],
    fault: repeating,
  },
  FailureDetector: {
    isIndexed: true,
    body: 'a: await r[1];',
    initial: 'NewFailureDetector({1})',
    async make() {
      const monitor = await rt.newMonitor('127.0.0.1:0', { environment });
      onTestFinished(() => monitor.close());
      await monitor.watch(1, Promise.reject(new Error('crashed'))).catch(() => undefined);
      return rt.newFailureDetector(() => monitor.address, { environment, pullIntervalMilliseconds: 5 });
    },
    fault: always('"maybe"'),
  },
  Endpoint: {
    body: `a: x := r; b: r := [id |-> x.id, reply |-> 1]; r := [id |-> x.id, reply |-> 2];
           c: either { await r.id = 0 } or { x := r }; d: x := r;`,
    initial: 'NewEndpoint({"small"}, 1)',
    make() {
      const endpoint = rt.newEndpoint();
      const givenUp = new AbortController();
      for (const request of [{ name: 'real' }, 'given up', 'x'.repeat(2000), 7])
        endpoint.call(request, request === 'given up' ? givenUp : {}).catch(() => undefined);
      givenUp.abort();
      return endpoint;
    },
    fault: repeating,
  },
  Task: {
    body: 'a: r := 1; b: x := r; r := 2; c: x := r; r := 3; d: x := r;',
    initial: 'NewTask({Ok(0)})',
    make: () =>
      rt.newTask((n: number) => (n === 2 ? Promise.reject(new Error('real')) : 'x'.repeat(1000 * n))),
    fault: always('[ok |-> TRUE, error |-> "both"]'),
  },
  Clock: {
    body: 'a: x := r; assert x = r; b: await r > x + 2; c: x := r;',
    initial: 'NewClock(2)',
    make: () => rt.newClock({ tickMilliseconds: 1 }),
    fault: (value, [first = value, ...others]) =>
      others.some((one) => Number(one) > Number(first) + 2) ? first : value,
  },
  Timer: {
    body: 'a: await r; b: x := r; c: r := 0; x := r; d: await r;',
    initial: 'NewTimer',
    make: () => rt.newTimerResource(2, 0),
    fault: (value, earlier) => (earlier.filter((one) => one === true).length === 1 ? false : value),
  },
  ElectionTimer: {
    body: 'a: await r; x := r; b: x := r; c: await r;',
    initial: 'NewTimer',
    make: () => rt.newElectionTimer(2, 0),
    fault: (value, earlier) => (earlier.filter((one) => one === true).length === 1 ? false : value),
  },
  Channel: {
    body: 'a: r := 1; b: r := 2; c: x := r; d: x := r;',
    initial: 'NewChannel(1)',
    make: () => rt.newChannel(5),
    fault: repeating,
  },
  IntervalChannel: {
    body: 'a: r := "signal"; b: x := s; c: x := s;',
    initial: 'NewIntervalChannel(1, "tick")',
    make: () => rt.newChannel(5),
    second: ['Channel', (first) => rt.newCustomInChan(first, 2, { defaultValue: 'tick' })],
    fault: always('"signal"'),
  },
  Persistent: {
    body: variable,
    initial: '0',
    make: () => rt.newPersistentValue('r', store(), 0),
    fault: repeating,
  },
  PersistentLog: {
    body: `a: r := [cmd |-> "add", entries |-> <<1, 2, 3>>]; b: x := r; r := [cmd |-> "pop", cnt |-> 1];
           c: r := [cmd |-> "drop", cnt |-> 1]; d: x := r; r := [cmd |-> "reset", dropped |-> 9]; e: x := r;`,
    initial: 'NewLog([concat |-> "add", pop |-> "pop", drop |-> "drop", reset |-> "reset"])',
    make: () =>
      rt.newPersistentLog('r', store(), { concat: 'add', pop: 'pop', drop: 'drop', reset: 'reset' }),
    fault: repeating,
  },
  FileSystem: {
    isIndexed: true,
    body: 'a: r["f"] := "old"; b: x := r["f"]; c: r["f"] := "new"; d: x := r["f"];',
    initial: 'NewFiles({"f"})',
    make: (folder) => rt.newFileSystem(join(folder, 'files')),
    fault: repeating,
  },
  SharedVariable: {
    body: variable,
    initial: '0',
    make: () => rt.newLocalSharedVariable(0),
    fault: repeating,
  },
  Replicated: {
    body: variable,
    initial: '0',
    make: async () => {
      const hub = await rt.startHub({ environment: rt.nodeEnvironment() });
      return rt.newReplicatedVariable({ hub, self: 1, replicas: [1], addressOf: String, initial: 0 });
    },
    fault: repeating,
  },
  Immutable: { body: 'a: x := r;', initial: '3', make: () => rt.newImmutableResource(3), fault: always('4') },
  Dummy: { body: 'a: r := 5; b: x := r;', initial: '3', make: () => rt.newDummy(3), fault: always('5') },
};

function withFault(resource: Resource, fault: Fault): Resource {
  const earlier: Value[] = [];
  let depth = 0;
  for (const method of ['read', 'readAt', 'readPath'] as const) {
    const read = resource[method].bind(resource) as (...args: unknown[]) => Value | undefined;
    const faulty = (...args: unknown[]): Value | undefined => {
      depth += 1;
      const value = read(...args);
      depth -= 1;
      if (value === undefined || depth > 0) return value;
      const result = fault(value, earlier);
      earlier.push(value);
      return result;
    };
    Object.assign(resource, { [method]: faulty });
  }
  return resource;
}

/** Returns a function that records a run of the case's archetype against some resources, and validates it. */
function validator(macro: string, { body, initial, isIndexed, second }: Omit<Case, 'make' | 'fault'>) {
  const index = isIndexed === true ? '[_]' : '';
  const macros = second === undefined ? [macro] : [second[0], macro];
  const names = ['r', 's'].slice(0, macros.length);
  const block = tla`archetype A(${names.map((name) => `ref ${name}${index}`).join(', ')}) variables x = 0; { ${body} }
    variables v = ${initial};
    process (P = 1) == instance A(${names.map(() => `ref v${index}`).join(', ')})
      ${macros.map((name, at) => `mapping @${at + 1}${index} via ${name}`).join(' ')};`;
  const text = spec(block, { extends: 'Resources' });
  const archetype = archetypeOf(load(text), 'A');
  return async (make: (folder: string) => Promise<readonly Resource[]>): Promise<string> => {
    const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-models-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const logs = join(folder, 'logs');
    const bindings = (await make(folder)).map((one, at) => rt.ensureArchetypeRefParam(names[at] ?? '', one));
    const context = rt.newMPCalContext(1, archetype, rt.withTracing({ directory: logs }), ...bindings);
    // A faulty resource may make the program fail. Its log still counts.
    await context.run().catch(() => undefined);
    await context.close().catch(() => undefined);
    writeFileSync(join(folder, 'Spec.tla'), text);
    return (await validateTrace({ spec: join(folder, 'Spec.tla'), logs })).result;
  };
}

describe('a mapping macro of the module Resources', () => {
  // Validation lifts the bounds of these models.
  const bounded = ['TcpMailbox', 'RelaxedMailbox', 'Endpoint', 'Channel'];

  it.each(Object.entries(cases).filter(([macro]) => sized(bounded.includes(macro), true)))(
    '%s accepts the real resource and rejects a faulty one',
    async (macro, one) => {
      const validate = validator(macro, one);
      const resources = (fault: Fault) => async (folder: string) => {
        const first = await one.make(folder);
        return one.second === undefined
          ? [withFault(first, fault)]
          : [first, withFault(one.second[1](first), fault)];
      };
      expect(await validate(resources((value) => value))).toBe('conforms');
      expect(await validate(resources(one.fault))).toBe('differs');
    },
  );

  const inputs = (): Resource => {
    const channel = rt.newInputChannel();
    for (const value of ['real', 'x'.repeat(2000), 3]) channel.push(value);
    return channel;
  };

  it.each(
    oneIn<[string, string, string, () => Resource, string]>(5, [
      ['InputChannel', 'NewInputChannel({0}, 1)', 'a: x := r; b: x := r; c: x := r;', inputs, 'a: r := 1;'],
      [
        'OutputChannel',
        '<<>>',
        'a: r := 1; b: r := 2;',
        () => rt.newOutputChannel({ consumer() {} }),
        'a: x := r;',
      ],
      ['SingleOutputChannel', '<<>>', 'a: r := 1;', rt.newSingleOutputChannel, 'a: r := 1; b: r := 2;'],
      ['Placeholder', '0', 'a: if (x > 0) { x := r }', () => rt.newPlaceholder('r'), 'a: x := r;'],
      [
        'Task',
        'NewTask({Ok(0)})',
        'a: r := 1; b: x := r;',
        () => rt.newTask(() => 5),
        'a: r := Ok(1); b: x := r; c: x := r;',
      ],
    ]),
  )(
    '%s rejects a resource that allows what the real one refuses',
    async (macro, initial, body, make, misuse) => {
      const only = (resource: () => Resource) => () => Promise.resolve([resource()]);
      expect(await validator(macro, { body, initial })(only(make))).toBe('conforms');
      expect(
        await validator(macro, { body: misuse, initial })(only(() => rt.newLocalSharedVariable(0))),
      ).toBe('differs');
    },
  );
});

it('validation accepts the ids of two endpoints that share a variable', async () => {
  // Process 2 goes second, although its ids are lower.
  const block = tla`archetype A(ref api, ref turn) { a: await turn = self; turn := 2; api := [id |-> api.id, reply |-> 0] }
    variables v = NewEndpoint({0}, 2), t = 1;
    process (P \in 1..2) == instance A(ref v, ref t) mapping v via Endpoint;`;
  const text = spec(block, { extends: 'Resources' });
  const archetype = archetypeOf(load(text), 'A');
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-models-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const logs = join(folder, 'logs');
  for (const self of [1, 2]) {
    const api = rt.newEndpoint(undefined, undefined, {
      environment: { ...environment, random: () => 0.5 / self },
    });
    const context = rt.newMPCalContext(
      self,
      archetype,
      rt.withTracing({ directory: logs }),
      rt.ensureArchetypeRefParam('api', api),
      rt.ensureArchetypeRefParam('turn', rt.newLocalSharedVariable(self)),
    );
    await Promise.all([api.call(0), context.run()]);
    await context.close();
  }
  writeFileSync(join(folder, 'Spec.tla'), text);
  expect((await validateTrace({ spec: join(folder, 'Spec.tla'), logs })).result).toBe('conforms');
});
