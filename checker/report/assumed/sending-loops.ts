/**
 * Finds the loops that can send any number of messages to one mailbox without waiting for another process. backlogs.ts
 * decides whether such a *burst* can block for ever.
 *
 * These loops are not bursts:
 *
 *     while (to < Peers) { to := to + 1; net[to] := m }                a broadcast: each mailbox gets one message
 *     while (sent - got < 8) { sent := sent + 1; net[1] := sent }      a window, if each answer raises `got`
 *     either { await ~asked; asked := TRUE; net[1] := m } or { ... }   a flag lets it send only once
 */
import { anyCore, coreNodes, stepsWithin } from '../../../compiler/internals.ts';
import type {
  Core,
  CoreArgument,
  LoweredArchetype,
  Section,
  SetStep,
  Step,
  WriteStep,
} from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { nodesBehind } from '../../model/plan/time-uses.ts';
import { isTimer } from '../../model/plan/timer-uses.ts';
import { isInput } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow, stepsAfter, stepsBeside } from './control-flow.ts';
import { isComparison, operandsOf, operatorOf } from './data-flow.ts';

/** A statement in a loop that sends through the argument `sender`. */
export interface SendingLoop {
  readonly sender: ProgramParameter;
  readonly body: LoweredArchetype;
  readonly section: Section;
  readonly send: WriteStep;
  /** The writes of the sender after the loop. */
  readonly later: readonly { readonly variable: ProgramParameter['variable']; readonly write: WriteStep }[];
}

export interface Burst extends SendingLoop {
  /** The sections that the sender repeats without waiting. */
  readonly loop: readonly Section[];
  /** True if the loop can read while its send is blocked, as in `either { send } or { receive }`. */
  readonly readsMeanwhile: boolean;
}

export function burstsOf(program: CheckedProgram, sender: ProgramParameter): readonly Burst[] {
  const { declaration } = sender;
  const flow = new ControlFlow(program.bodiesOf(declaration));
  const pace = new Pace(program, declaration, flow);
  const bursts: Burst[] = [];
  for (const body of program.bodiesOf(declaration))
    for (const section of body.sections) {
      const readsElsewhere = !pace.isOwn(section);
      const loop = readsElsewhere ? [section] : flow.loopThrough(section, (one) => pace.isOwn(one));
      if (loop.length === 0) continue;
      const isBurst = (send: WriteStep): boolean =>
        program.writtenBy([send], declaration).includes(sender) &&
        pace.comesBack(section, send) &&
        !isBroadcast(program, loop, send, pace.assignmentsBetweenSends(loop, section)) &&
        (!readsElsewhere || pace.branchRepeatsFreely(section, send)) &&
        !pace.isWindow(loop, section, send);
      const send = writesIn(section.body).find(isBurst);
      if (send === undefined) continue;
      const later = writesAfter(program, declaration, flow, section, loop);
      bursts.push({
        sender,
        body,
        section,
        send,
        later,
        loop,
        readsMeanwhile: pace.mayReadInstead(section, send),
      });
    }
  return bursts;
}

/** Tells what slows down the loops of one archetype. */
class Pace {
  private readonly program: CheckedProgram;
  private readonly declaration: number;
  private readonly flow: ControlFlow;

  constructor(program: CheckedProgram, declaration: number, flow: ControlFlow) {
    this.program = program;
    this.declaration = declaration;
    this.flow = flow;
  }

  /** True if the section never waits for another process. */
  isOwn({ body }: Section): boolean {
    return !this.program.readBy(body, this.declaration).some(pacesSender);
  }

  /** True if the section can run again after the send. One that follows a `while` stands in its section, but outside its loop. */
  comesBack(section: Section, send: WriteStep): boolean {
    return this.flow.reachedFrom(stepsAfter(section.body, send), (one) => this.isOwn(one)).includes(section);
  }

  /** The assignments of a loop after which it can come to the sending section again, without waiting for another process. */
  assignmentsBetweenSends(loop: readonly Section[], sending: Section): readonly SetStep[] {
    const isOwn = (section: Section): boolean => this.isOwn(section);
    return loop
      .filter(isOwn)
      .flatMap(({ body }) =>
        assignmentsAmong(stepsWithin(body)).filter((step) =>
          this.flow.reachedFrom(stepsAfter(body, step), isOwn).includes(sending),
        ),
      );
  }

  /** True if an `either` around the send has a branch that reads, or if the step looks at the length of a mailbox. */
  mayReadInstead(section: Section, send: WriteStep): boolean {
    const { program, declaration } = this;
    const choices = stepsBeside(section.body, send).filter(({ kind }) => kind === 'either');
    return (
      program.readBy(choices, declaration).some(pacesSender) ||
      (!this.isOwn(section) &&
        program.readBy(section.body, declaration).some(({ model }) => model === 'MailboxLength'))
    );
  }

  /** True if the branch with the send needs nothing from the other branches of its section, or from the time. */
  branchRepeatsFreely(section: Section, send: WriteStep): boolean {
    const steps = stepsBeside(section.body, send);
    const waits = resourcesReadBeside(this.program, this.declaration, section, send).some(
      (one) => pacesSender(one) || isTimer(one.model) || one.model === 'Clock',
    );
    const tested = symbolsIn(conditionsAmong(steps));
    const setsFlag = assignmentsAmong(steps).some((step) => tested.has(step.target) && !isUpdate(step));
    return !waits && !setsFlag;
  }

  /** True if a test of the loop compares its sends with the answers, and if it can send again after a single answer. */
  isWindow(loop: readonly Section[], section: Section, send: WriteStep): boolean {
    const steps = [
      ...stepsBeside(section.body, send),
      ...loop.filter((one) => one !== section).flatMap(({ body }) => stepsWithin(body)),
    ];
    const ofSends = new Set<object>(assignmentsAmong(steps).map(({ target }) => target));
    const comparisons = coreNodes(conditionsAmong(steps)).filter(isComparison);
    const countsAnswers = (other: Section): boolean =>
      assignmentsAmong(stepsWithin(other.body))
        .filter((step) => !steps.includes(step))
        .some((answer) => comparisons.some((test) => limitsSends(test, ofSends, answer)));
    // A section that can repeat by itself may collect all answers first.
    const leadsBackAtOnce = (other: Section): boolean =>
      this.flow.reachedFrom(other.body).includes(section) &&
      this.flow.loopThrough(other, (one) => one !== section).length === 0;
    return this.flow
      .reachedFrom(section.body)
      .some((other) => !this.isOwn(other) && countsAnswers(other) && leadsBackAtOnce(other));
  }
}

/**
 * True for a test such as `sent - got < 8` or `got = sent`, and for `open < 8` if a send raises `open` and an answer lowers it.
 * In `todo > 0` and `sent < total`, the variable is the work that there is, even if an answer may add to it. A window
 * `sent < credit` looks the same, and so gets a doubt too.
 */
function limitsSends(test: CoreArgument, ofSends: ReadonlySet<object>, answer: SetStep): boolean {
  const operands = operandsOf(test);
  const tested = symbolsIn(operands);
  if (!tested.has(answer.target)) return false;
  if (ofSends.has(answer.target)) return isUpdate(answer) && !testsForWork(test);
  const comparesWithTotal = operatorOf(test) !== '=' && operands.every(({ kind }) => kind === 'name');
  return !comparesWithTotal && !isNothing(answer.value) && [...tested].some((one) => ofSends.has(one));
}

/** True for `todo > 0`, `todo # {}` and `todo >= 1`. */
function testsForWork(test: CoreArgument): boolean {
  const operator = operatorOf(test) ?? '';
  const [left, right] = operandsOf(test);
  if (['>=', '\\geq'].includes(operator) && isOne(right)) return true;
  if (['<=', '=<', '\\leq'].includes(operator) && isOne(left)) return true;
  return operator !== '=' && operandsOf(test).some(isNothing);
}

function isOne(core: Core | undefined): boolean {
  return core?.kind === 'integer' && Number(core.value) === 1;
}

/** 0, `{}` or `<<>>`. */
function isNothing(core: Core): boolean {
  if (core.kind === 'set' || core.kind === 'tuple') return core.elements.length === 0;
  return core.kind === 'integer' && Number(core.value) === 0;
}

/** A loop that reads a mailbox or a channel waits for other processes. One that takes the host's inputs may run far ahead. */
export function pacesSender(argument: ProgramParameter): boolean {
  return isInput(argument) && argument.model !== 'Endpoint' && argument.model !== 'InputChannel';
}

/** The arguments that a step may read if it runs the statement. */
export function resourcesReadBeside(
  program: CheckedProgram,
  declaration: number,
  section: Section,
  statement: Step,
): readonly ProgramParameter[] {
  const reads = stepsBeside(section.body, statement).filter(({ kind }) => kind === 'read');
  return program.readBy(reads, declaration);
}

/**
 * True if the loop sends to each mailbox in turn. The index of a pool of workers comes again, as in `net[n % 2]` or
 * `with (w \in Workers) { net[w] := job }`.
 */
function isBroadcast(
  program: CheckedProgram,
  loop: readonly Section[],
  send: WriteStep,
  betweenSends: readonly SetStep[],
): boolean {
  const steps = loop.flatMap(({ body }) => stepsWithin(body));
  const comesAgain = (core: Core): boolean =>
    nodesBehind(program.model.spec, [core]).some(
      (node) => node.kind === 'if' || node.kind === 'case' || ['%', '\\div'].includes(operatorOf(node) ?? ''),
    );
  const conditions = conditionsAmong(steps);
  // A loop that tests its index ends after one round, as `while (to # self) { ...; to := (to + 1) % N }` does.
  const assignments = assignmentsAmong(steps).filter(
    ({ target, value }) => symbolsIn(conditions).has(target) || !comesAgain(value),
  );
  const changed = new Set<object>(assignments.map(({ target }) => target));
  // An outer loop that sets the index back, as in `to := 1` or `todo := Peers`, begins another round.
  const resets = betweenSends.filter(({ value }) => isFixedInLoop(value, changed));
  for (const { target } of resets) changed.delete(target);
  const varies = (core: Core): boolean =>
    anyCore(core, (node) => node.kind === 'name' && changed.has(node.symbol));
  // A `with` comes before the statements inside it.
  for (const step of steps) {
    if (step.kind === 'choose') {
      const guards = conditions.filter((condition) => symbolsIn([condition]).has(step.symbol));
      if ([step.set, ...guards].some(varies)) changed.add(step.symbol);
    }
    if (step.kind === 'bind' && varies(step.value) && !comesAgain(step.value)) changed.add(step.symbol);
  }
  return !send.indices.some(comesAgain) && send.indices.some(varies);
}

/** True if the expression has only literals, constants, `self`, and variables that the loop leaves alone. */
function isFixedInLoop(value: Core, changed: ReadonlySet<object>): boolean {
  return !anyCore(value, (node) =>
    node.kind === 'name'
      ? changed.has(node.symbol) ||
        !['constant', 'self', 'variable', 'archetypeParameter'].includes(node.symbol.kind)
      : node.kind === 'temporary' || node.kind === 'nestedRead',
  );
}

export function writesIn(steps: readonly Step[]): readonly WriteStep[] {
  return stepsWithin(steps).filter((step) => step.kind === 'write');
}

export function writesAfter(
  program: CheckedProgram,
  declaration: number,
  flow: ControlFlow,
  section: Section,
  loop: readonly Section[],
): SendingLoop['later'] {
  return flow
    .reachedFrom(section.body)
    .filter((one) => !loop.includes(one))
    .flatMap(({ body }) => writesIn(body))
    .flatMap((write) => program.writtenBy([write], declaration).map(({ variable }) => ({ variable, write })));
}

export function conditionsAmong(steps: readonly Step[]): readonly Core[] {
  return steps.flatMap((step) => (step.kind === 'await' || step.kind === 'if' ? [step.condition] : []));
}

function assignmentsAmong(steps: readonly Step[]): readonly SetStep[] {
  return steps.filter((step) => step.kind === 'set');
}

function symbolsIn(cores: readonly Core[]): ReadonlySet<object> {
  return new Set(coreNodes(cores).flatMap((node) => (node.kind === 'name' ? [node.symbol] : [])));
}

/** True for `got := got + 1`, and false for `got := 0`. */
function isUpdate({ target, value }: SetStep): boolean {
  return symbolsIn([value]).has(target);
}
