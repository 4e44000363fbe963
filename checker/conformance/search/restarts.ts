import type { Value } from '../../../runtime/tla/index.ts';
import { isFunctionLike } from '../../../runtime/tla/index.ts';
import { ExpressionProblem } from '../../model/index.ts';
import type { RestartRules } from '../../config/assumptions.ts';
import { suggestion } from '../../config/assumptions.ts';
import type { BoundLogs } from './bind-logs.ts';
import type { BoundEvent } from './bound-event.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import { LogProblem } from '../logs/log.ts';
import type { Parts } from './parts.ts';

/** The parts that only the restarted processes use. */
interface Plan {
  readonly durable: readonly number[];
  readonly volatile: readonly number[];
  /** The durable writes that the crash may have lost, newest first. */
  readonly losable: readonly BoundEvent[];
}

/**
 * Computes the shared state after a restart. A disk may lose its latest writes, but none that another node has
 * observed.
 */
export class Restarts {
  private readonly spec: LoggedSpec;
  private readonly parts: Parts;
  private readonly recovery: ((state: readonly Value[]) => Value) | undefined;
  private readonly plans = new Map<BoundEvent, Plan>();
  /** The state before each losable event, on the current path of the search. */
  private readonly before = new Map<BoundEvent, readonly Value[]>();

  /** Sets the parts that each restart touches. Throws LogProblem. */
  constructor(spec: LoggedSpec, { timeline, parts }: BoundLogs, rules: RestartRules | undefined) {
    this.spec = spec;
    this.parts = parts;
    const restarts = timeline.filter(({ restarted }) => restarted !== undefined);
    const first = restarts[0]?.logged;
    if (first !== undefined && rules === undefined)
      throw new LogProblem(
        first.place,
        `${first.context.name} starts a second time. Record each run into its own folder. If the process restarted, describe "restarts" in a file for --assumptions.`,
      );
    const durableSlots = new Set(rules?.durable?.map((name) => this.slotOf(name, 'restarts.durable')));
    this.recovery = rules?.recovery === undefined ? undefined : this.compiled(rules.recovery);
    const users: Set<number>[] = [];
    for (const { process, touched } of timeline)
      for (const { part } of touched) (users[part] ??= new Set()).add(process);
    for (const restart of restarts) {
      const node = new Set(restart.restarted);
      const own = users.flatMap((processes, part) =>
        [...processes].every((process) => node.has(process)) ? [part] : [],
      );
      const durable = own.filter((part) => durableSlots.has(parts.slotOf(part)));
      const writes = timeline
        .slice(0, timeline.indexOf(restart))
        .filter(({ touched }) => touched.some(({ part, isWritten }) => isWritten && durable.includes(part)));
      const losable = (rules?.rollback === true ? writes : unobservedWrites(writes, timeline)).toReversed();
      for (const event of losable) this.before.set(event, []);
      restart.touched = own.map((part) => ({ part, isWritten: true }));
      this.plans.set(restart, { durable, volatile: own.filter((part) => !durable.includes(part)), losable });
    }
  }

  /** Call this with the state in which an event is tried. */
  note(event: BoundEvent, state: readonly Value[]): void {
    if (this.before.has(event)) this.before.set(event, state.slice());
  }

  /** The possible states after a restart, the one that loses nothing first. Local variables are unchanged. */
  statesAfter(restart: BoundEvent, present: readonly Value[], initial: readonly Value[]): readonly Value[][] {
    const { durable, volatile, losable } = this.plans.get(restart) as Plan;
    const state = present.slice();
    for (const part of volatile) this.parts.copy(part, initial, state);
    const states = [this.recovered(state, volatile)];
    for (const event of losable) {
      for (const { part, isWritten } of event.touched)
        if (isWritten && durable.includes(part))
          this.parts.copy(part, this.before.get(event) as readonly Value[], state);
      states.push(this.recovered(state, volatile));
    }
    return states;
  }

  private recovered(state: readonly Value[], volatile: readonly number[]): Value[] {
    const result = state.slice();
    const computed = this.withRecovery(state);
    for (const part of volatile) this.parts.copy(part, computed, result);
    return result;
  }

  /** The state after every node has run its recovery. Nodes also do that at their first start. */
  withRecovery(state: readonly Value[]): readonly Value[] {
    if (this.recovery === undefined) return state;
    const record = this.recovery(state);
    if (!isFunctionLike(record))
      throw new LogProblem(
        'restarts.recovery',
        'The value must be a record of variables, such as [cache |-> disk].',
      );
    const computed = state.slice();
    for (let field = 0; field < record.size; field += 1)
      computed[this.slotOf(String(record.keyAt(field)), 'restarts.recovery')] = record.valueAt(field);
    return computed;
  }

  private compiled(text: string): (state: readonly Value[]) => Value {
    try {
      return this.spec.expression(text);
    } catch (error) {
      throw error instanceof ExpressionProblem ? new LogProblem('restarts.recovery', error.message) : error;
    }
  }

  private slotOf(name: string, where: string): number {
    const { variables } = this.spec.layout;
    const place = variables.find((variable) => variable.name === name)?.place;
    if (place?.kind === 'shared') return place.slot;
    const names = variables
      .filter((variable) => variable.place.kind === 'shared')
      .map((variable) => variable.name);
    throw new LogProblem(where, `The spec has no global variable ${name}. ${suggestion(name, names)}`);
  }
}

/** The last writes of a life that no event of another life depends on. */
function unobservedWrites(
  writes: readonly BoundEvent[],
  timeline: readonly BoundEvent[],
): readonly BoundEvent[] {
  const life = writes.at(-1)?.logged.context.life;
  const observed: number[] = [];
  for (const { logged, causes, restarted } of timeline) {
    if (logged.context.life === life || restarted !== undefined) continue;
    for (const cause of causes) {
      if (cause.logged.context.life !== life) continue;
      cause.needs.forEach((count, process) => {
        observed[process] = Math.max(observed[process] ?? 0, process === cause.process ? count + 1 : count);
      });
    }
  }
  const lastSafe = writes.findLastIndex(
    ({ process, position, restarted }) => restarted !== undefined || position < (observed[process] ?? 0),
  );
  return writes.slice(lastSafe + 1);
}
