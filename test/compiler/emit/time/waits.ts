import * as kernel from '../../../../runtime/kernel/index.ts';
import type { MPCalArchetype, MPCalContext, Resource } from '../../../../runtime/kernel/index.ts';
import { newClock } from '../../../../runtime/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { ManualEnvironment } from '../../../runtime/kernel/world.ts';
import { archetypeOf, load, spec } from '../harness.ts';

export const definitions = `
CONSTANT Second
IsDue(job, now) == job.deadline <= now
Left(job, now) == IF job.deadline > now THEN job.deadline - now ELSE 0
Overdue(all, now) == {job \\in all : IsDue(job, now)}
Holds(Test(_), x) == Test(x)
RECURSIVE AnyDue(_, _)
AnyDue(queue, now) == queue # <<>> /\\ (Head(queue) <= now \\/ AnyDue(Tail(queue), now))`;

/** Compiles one archetype for each body. `variables` are declared in all. */
export function archetypesOf(
  bodies: readonly string[],
  variables: string,
  procedures = '',
): readonly MPCalArchetype[] {
  const texts = bodies.map(
    (body, at) =>
      `archetype A${at}(ref clock, ref other, ref many[_]) variables ${variables} { wait: ${body} }`,
  );
  const exports = load(spec([procedures, ...texts].join('\n'), { before: definitions }));
  return bodies.map((_, at) => archetypeOf(exports, `A${at}`));
}

/** Runs contexts on one clock, and counts their attempts. */
export class Stage {
  readonly environment = new ManualEnvironment();
  readonly clock: ReturnType<typeof newClock>;
  attempts = 0;
  private readonly scheduler = new kernel.Scheduler(this.environment);

  constructor(tickMilliseconds = 1) {
    this.clock = newClock({ environment: this.environment, tickMilliseconds });
  }

  /** With `polls`, the archetype is as if an earlier version had compiled it. */
  start(
    archetype: MPCalArchetype,
    given: Readonly<Record<string, Resource>>,
    { polls = false, self = 1 }: { readonly polls?: boolean; readonly self?: Value } = {},
  ): MPCalContext {
    const jumpTable = archetype.jumpTable.map(({ timed, body, ...rest }) => ({
      ...rest,
      ...(polls || timed === undefined ? {} : { timed }),
      body: (...args: Parameters<typeof body>) => ((this.attempts += 1), body(...args)),
    }));
    const context = kernel.newMPCalContext(
      self,
      { ...archetype, jumpTable },
      kernel.withScheduler(this.scheduler),
      kernel.defineConstantValue('Second', 1000),
      ...Object.entries({ clock: this.clock, ...given }).map(([name, resource]) =>
        kernel.ensureArchetypeRefParam(name, resource),
      ),
    );
    void context.run();
    return context;
  }

  /** Runs all that is due until then, in steps of `stride`. */
  runUntil(milliseconds: number, stride = Infinity, afterStep?: (now: number) => void): void {
    const { clock } = this.environment;
    do {
      this.environment.runDeferred();
      afterStep?.(clock.nowMilliseconds());
      clock.advance(Math.min(stride, milliseconds - clock.nowMilliseconds()));
    } while (clock.nowMilliseconds() < milliseconds);
    this.environment.runDeferred();
  }
}
