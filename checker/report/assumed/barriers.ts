/**
 * A reader may wait for the end of a burst without naming its sender. Here the news passes through a master:
 *
 *     mapper:   while (n < Rows) { n := n + 1; data["reducer"] := n }; control["master"] := "mapped"
 *     master:   await control[self] = "mapped"; control["reducer"] := "go"
 *     reducer:  await control[self] = "go"; while (TRUE) { sum := sum + data[self] }
 *
 * So this file works out twice how far each archetype can get: with the writes that follow the burst, and without them. It
 * ignores values, and may find an archetype stuck that is not. But that affects both results, and only a difference counts.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import type { LoweredArchetype, ReadStep, Section, WriteStep } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isInput } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow, stepsAfter, stepsBeside } from './control-flow.ts';
import { constantIndexOf, hasId, mayMeet, readsIn } from './message-routes.ts';
import { writesIn } from './sending-loops.ts';
import type { Burst } from './sending-loops.ts';

/** A statement that writes through one argument. */
interface Write {
  readonly target: ProgramParameter;
  readonly section: Section;
  readonly step: WriteStep;
  /** How often it can run, in all processes together. */
  readonly count: number;
}

/** A read that waits for another process. */
interface Wait {
  readonly writes: readonly Write[];
  /** The messages that earlier labels take from the same queue. */
  readonly takenBefore: number;
}

export class Barriers {
  private readonly program: CheckedProgram;
  private readonly archetypes: ReadonlyMap<number, Archetype>;
  private readonly writes: readonly Write[];
  /** The writes that can happen while the burst lasts, and those that can happen at all. */
  private readonly during: ReadonlySet<Write>;
  private readonly ever: ReadonlySet<Write>;

  constructor(program: CheckedProgram, burst: Burst) {
    const declarations = new Set(program.parameters.map(({ declaration }) => declaration));
    this.program = program;
    this.archetypes = new Map([...declarations].map((one) => [one, new Archetype(program, one)]));
    this.writes = [...this.archetypes.values()].flatMap((archetype) => archetype.writes());
    for (const archetype of this.archetypes.values()) archetype.findWaits(this.writes);
    this.during = this.possibleWrites(this.writesAfter(burst));
    this.ever = this.possibleWrites([]);
  }

  /** The label at which a reader waits until the burst has ended, if it cannot get to a section with `isGoal` before. */
  labelBefore({ declaration }: ProgramParameter, isGoal: (section: Section) => boolean): string | undefined {
    const reader = this.archetypes.get(declaration) as Archetype;
    const { during, ever } = this;
    const reached = reader.reachedWith(during);
    if (reached.some(isGoal) || !reader.reachedWith(ever).some(isGoal)) return undefined;
    const wait = reached.find((section) => !reader.passes(section, during));
    const body = this.program
      .bodiesOf(declaration)
      .find(({ sections }) => sections.some((one) => one === wait));
    return body && wait && `${body.name}.${wait.label}`;
  }

  /** The writes that the sender can make only once it has left the loop. */
  private writesAfter({ sender, section: sending, loop }: Burst): readonly Write[] {
    const { flow, first } = this.archetypes.get(sender.declaration) as Archetype;
    const isInside = (section: Section): boolean => loop.includes(section);
    const before = isInside(first) ? [] : [first, ...flow.reachedFrom(first.body, (one) => !isInside(one))];
    const leadsToBurst = ({ section, step }: Write): boolean =>
      isInside(section)
        ? flow.reachedFrom(stepsAfter(section.body, step), isInside).includes(sending)
        : before.includes(section) && flow.reachedFrom(section.body).includes(sending);
    const following = flow.reachedFrom(sending.body);
    return this.writes.filter(
      (write) =>
        write.target.declaration === sender.declaration &&
        following.includes(write.section) &&
        !leadsToBurst(write),
    );
  }

  private possibleWrites(withheld: readonly Write[]): ReadonlySet<Write> {
    const possible = new Set<Write>();
    for (let known = -1; known < possible.size;) {
      known = possible.size;
      for (const [declaration, archetype] of this.archetypes) {
        const passed = archetype.reachedWith(possible).filter((one) => archetype.passes(one, possible));
        for (const write of this.writes)
          if (
            write.target.declaration === declaration &&
            passed.includes(write.section) &&
            !withheld.includes(write)
          )
            possible.add(write);
      }
    }
    return possible;
  }
}

/** The code of one declaration, with the places where it waits. */
class Archetype {
  readonly flow: ControlFlow;
  readonly first: Section;
  private readonly program: CheckedProgram;
  private readonly declaration: number;
  private readonly sections: readonly Section[];
  private readonly waits = new Map<Section, readonly Wait[]>();

  constructor(program: CheckedProgram, declaration: number) {
    const bodies = program.bodiesOf(declaration);
    this.program = program;
    this.declaration = declaration;
    this.flow = new ControlFlow(bodies);
    this.sections = bodies.flatMap(({ sections }) => sections);
    this.first = (bodies[0] as LoweredArchetype).sections[0] as Section;
  }

  writes(): readonly Write[] {
    const { program, declaration } = this;
    return this.sections.flatMap((section) =>
      writesIn(section.body).flatMap((step) => {
        const repeats = this.flow.reachedFrom(stepsAfter(section.body, step)).includes(section);
        const count = repeats ? Infinity : program.processesOf(declaration).length;
        return program.writtenBy([step], declaration).map((target) => ({ target, section, step, count }));
      }),
    );
  }

  findWaits(writes: readonly Write[]): void {
    for (const section of this.sections) {
      const waits = readsIn(section).flatMap((read) =>
        this.program
          .readBy([read], this.declaration)
          .filter((source) => this.isWait(section, read, source))
          .map((source) => ({
            writes: writes.filter((write) => this.mayEndWait(write, read, source)),
            takenBefore: isInput(source) ? this.readsBefore(section, source) : 0,
          })),
      );
      this.waits.set(section, waits);
    }
  }

  /** The sections that it can get to, if only these writes happen. */
  reachedWith(possible: ReadonlySet<Write>): readonly Section[] {
    const passes = (section: Section): boolean => this.passes(section, possible);
    return [this.first, ...(passes(this.first) ? this.flow.reachedFrom(this.first.body, passes) : [])];
  }

  /** A wait that no archetype can end is left to the host, or to an ordinary process. */
  passes(section: Section, possible: ReadonlySet<Write>): boolean {
    return (this.waits.get(section) ?? []).every(({ writes, takenBefore }) => {
      const made = writes.filter((write) => possible.has(write));
      return made.length === writes.length || made.reduce((sum, { count }) => sum + count, 0) > takenBefore;
    });
  }

  /** An `either` may have another branch. A guard in a loop, such as `await ~stopped`, may hold from the start. */
  private isWait(section: Section, read: ReadStep, source: ProgramParameter): boolean {
    const isOptional = stepsBeside(section.body, read).some(
      (step) => step.kind === 'either' && stepsWithin([step]).includes(read),
    );
    if (isOptional || isInput(source)) return !isOptional;
    const hasGuard = stepsWithin(section.body).some(({ kind }) => kind === 'await');
    return hasGuard && !this.flow.reachedFrom(section.body).includes(section);
  }

  private mayEndWait({ target, step }: Write, read: ReadStep, source: ProgramParameter): boolean {
    const { program, declaration } = this;
    if (target.variable !== source.variable || !mayMeet(program, step, read)) return false;
    if (!isInput(source) && target.declaration === declaration) return false;
    const id = constantIndexOf(program, step);
    const [index] = read.indices;
    const readsOwn = index?.kind === 'name' && index.symbol.kind === 'self';
    return id === undefined || !readsOwn || hasId(program, declaration, id);
  }

  private readsBefore(section: Section, source: ProgramParameter): number {
    const { program, declaration, flow } = this;
    const following = flow.reachedFrom(section.body);
    return this.sections.filter(
      (one) =>
        program.readBy(one.body, declaration).includes(source) &&
        !following.includes(one) &&
        flow.reachedFrom(one.body).includes(section),
    ).length;
  }
}
