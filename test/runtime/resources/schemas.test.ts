import { describe, expect, expectTypeOf, it } from 'vitest';
import { schema } from '../../../runtime/generated.ts';
import * as rt from '../../../runtime/index.ts';
import type { Indexed, Readable, Value, Writable } from '../../../runtime/index.ts';
import { archetypeOf, load, spec } from '../../compiler/emit/harness.ts';
import { HubWorld, channelOptions } from '../net/hub-world.ts';

const Order = schema.record({ seats: schema.natural, extras: schema.object(schema.string, schema.boolean) });
type Order = ReturnType<typeof Order.parse>;

const copier = archetypeOf(
  load(spec('archetype ACopy(ref input, ref out) { copy: out := input; }')),
  'ACopy',
);

function copy(input: rt.Resource, out: rt.Resource): Promise<void> {
  const params = [rt.ensureArchetypeRefParam('input', input), rt.ensureArchetypeRefParam('out', out)];
  return rt.newMPCalContext(1, copier, ...params).run();
}

it("a schema's input type is its data, with arrays allowed for sets and maps", () => {
  type InputOf<S extends rt.Schema<unknown>> = NonNullable<S['~standard']['types']>['input'];
  const Seats = schema.map(
    schema.tuple(schema.natural, schema.string),
    schema.subset(schema.oneOf('a', 'b')),
  );
  const given: InputOf<typeof Seats> = [[[1, 'x'], ['a']]];
  expect(Seats.parse(given)).toEqual(new Map([[[1, 'x'], new Set(['a'])]]));
  // @ts-expect-error The set has no such element.
  const wrong: InputOf<typeof Seats> = [[[1, 'x'], ['c']]];
  expect(() => Seats.parse(wrong)).toThrow('"c"');
  expectTypeOf<InputOf<typeof Order>>().toEqualTypeOf<Order>();
});

describe('channels with a schema', () => {
  const order = { seats: 2, extras: {} };

  it('refuse wrong input, and carry on with plain data', async () => {
    const input = rt.newInputChannel({ schema: Order });
    const out = rt.newOutputChannel({ schema: Order });
    const running = copy(input, out);
    // @ts-expect-error The schema gives the channel its type.
    await expect(input.send({ ...order, seats: 'two' })).rejects.toThrow(
      'an input channel: the value at .seats is "two", but must be an integer of at least 0.',
    );
    input.push(order);
    await running;
    expect(await out.receive()).toStrictEqual(order);
  });

  it('give plain data to a consumer and to a single receiver', async () => {
    const consumed: Order[] = [];
    const single = rt.newSingleOutputChannel({ schema: Order });
    await copy(
      rt.newDummy(order),
      rt.newOutputChannel({ schema: Order, consumer: (each) => consumed.push(each) }),
    );
    await copy(rt.newDummy(order), single);
    expect([...consumed, await single.receive()]).toStrictEqual([order, order]);
  });

  it('fail the section that writes a value of another type', async () => {
    await expect(
      copy(rt.newDummy({ ...order, seats: -1 }), rt.newOutputChannel({ schema: Order })),
    ).rejects.toMatchObject({
      label: 'ACopy.copy',
      cause: { code: 'RESOURCE_BAD_VALUE', cause: { path: '.seats' } },
    });
  });
});

it('without a schema, an input takes plain data and an output gives a Value', async () => {
  const input = rt.newInputChannel();
  const out = rt.newOutputChannel();
  input.push({ tags: new Set(['a']) });
  await copy(input, out);
  expectTypeOf(out.receive).returns.resolves.toEqualTypeOf<Value>();
  expect(await out.receive()).toEqual(rt.parseTlaValue('[tags |-> {"a"}]'));
});

it('a mailbox with a schema drops a bad message with a warning, and takes the next', async () => {
  const world = new HubWorld();
  const warnings: string[] = [];
  const environment = { ...world.time.environment, warn: ({ message }: Error) => warnings.push(message) };
  const sender = await world.hub('a:1');
  const hub = await world.hub('b:1', { environment });
  rt.newTcpMailboxes({ hub, local: [2], addressOf: () => undefined, schema: Order });
  const channel = sender.openReliable('b:1', 2, channelOptions);
  for (const seats of ['two', 2]) {
    const payload = rt.encodeValue(rt.toValue({ seats, extras: {} }));
    channel.reserve(payload.length);
    channel.send(payload);
  }
  world.time.advance(1_000);
  expect(hub.counters).toMatchObject({ messagesRefused: 1, messagesIn: 1 });
  expect(warnings).toEqual([
    'mailbox 2 refused a message from a:1, which it left out: the value at .seats is "two", but must be an integer of at least 0.',
  ]);
});

it('each resource fits only the parameters that it supports', () => {
  type Both<T> = Readable<T> & Writable<T>;
  expectTypeOf<rt.InputChannel>().toExtend<Readable<Order>>();
  expectTypeOf<rt.InputChannel<Order>>().toExtend<Readable<Order>>();
  expectTypeOf<rt.InputChannel<Order>>().not.toExtend<Readable<string>>();
  expectTypeOf<rt.InputChannel>().not.toExtend<Writable>();
  expectTypeOf<rt.InputChannel>().not.toExtend<Indexed>();
  expectTypeOf<rt.OutputChannel>().toExtend<Writable<Order>>();
  expectTypeOf<rt.OutputChannel<Order>>().not.toExtend<Writable<string>>();
  expectTypeOf<rt.OutputChannel>().not.toExtend<Readable>();
  expectTypeOf<rt.SingleOutputChannel>().not.toExtend<Readable>();
  expectTypeOf<rt.Channel>().toExtend<Both<Order>>();
  expectTypeOf<rt.LocalSharedVariable>().toExtend<Both<Order> & Indexed<number, Both<Order>>>();
  expectTypeOf<rt.ImmutableResource>().not.toExtend<Indexed<number, Writable>>();
  expectTypeOf<rt.TimerResource>().toExtend<Both<boolean>>();
  expectTypeOf<rt.Mailboxes>().toExtend<Indexed<number, Both<Order>>>();
  expectTypeOf<rt.Mailboxes<Order>>().not.toExtend<Indexed<number, Readable<string>>>();
  expectTypeOf<rt.Mailboxes>().not.toExtend<Readable>();
  expectTypeOf<rt.MailboxLength>().toExtend<Indexed<number, Readable<number>>>();
  expectTypeOf<rt.FailureDetector>().toExtend<Indexed<number, Readable<boolean> & Writable<boolean>>>();
  expectTypeOf(rt.newHashMap([[1, rt.newOutputChannel()]])).not.toExtend<Indexed<number, Readable>>();
  expectTypeOf(rt.newIncrementalMap(() => rt.newInputChannel())).toExtend<Indexed<number, Readable<Order>>>();
});
