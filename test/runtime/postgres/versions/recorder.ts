/** Logs what the members of a process do with the shard of one bill, in the terms of specs/handover. */
import { appendFileSync } from 'node:fs';
import { instanceOf } from '../../../../runtime/node/instances/rows.ts';
import { Locks } from '../../../../runtime/postgres/sharing/locks.ts';
import { Member } from '../../../../runtime/postgres/sharing/member.ts';
import type { MemberServices } from '../../../../runtime/postgres/sharing/member.ts';
import { shardOf } from '../../../../runtime/postgres/shards.ts';
import { Writer } from '../../../../runtime/postgres/committing/writer.ts';

export const recordedId = 'recorded';

/** The event happened at some moment of the span. All processes of a machine share this clock. */
export interface Entry {
  readonly event: readonly (string | number)[];
  readonly from: number;
  readonly to: number;
}

/** Begins a span, and returns the function that ends it. */
export function span(log: string): (...event: Entry['event']) => void {
  const now = (): number => Number(process.hrtime.bigint() / 1000n);
  const from = now();
  return (...event) => appendFileSync(log, `${JSON.stringify({ event, from, to: now() } satisfies Entry)}\n`);
}

/** @param first The number of the process's first member. Each later one gets the next. */
export function recordMembers(log: string, first: number): void {
  const shard = shardOf(recordedId);
  let self = first - 1;
  const after = <Name extends string, Given, Result>(
    target: Record<NoInfer<Name>, (given: Given) => Promise<Result>>,
    name: Name,
    eventOf: (result: Result, given: Given) => string | false,
  ): void => {
    const original = target[name];
    target[name] = async function (this: unknown, given) {
      const end = span(log);
      const result = await original.call(this, given);
      const event = eventOf(result, given);
      if (event !== false) end(event, self);
      return result;
    };
  };
  after<'join', MemberServices, Member>(Member, 'join', () => (self += 1) > 0 && 'join');
  after(Member.prototype, 'close', () => 'end');
  after<'take', number[], { taken: number[] }>(
    Locks.prototype,
    'take',
    ({ taken }) => taken.includes(shard) && 'take',
  );
  after(
    Locks.prototype,
    'giveUp',
    (_: unknown, shards: readonly number[]) => shards.includes(shard) && 'unlock',
  );
  const add = Reflect.get(Writer.prototype, 'add');
  Writer.prototype.add = function (write) {
    if (write.id !== recordedId || write.after === undefined) return add.call(this, write);
    const end = span(log);
    const { version, variables } = instanceOf(write.after);
    const resolve = (): void => {
      end('commit', self, version, Number(variables['calls']));
      write.resolve();
    };
    return add.call(this, { ...write, resolve });
  };
}
