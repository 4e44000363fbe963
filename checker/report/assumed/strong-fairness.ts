/**
 * Strong fairness, as in `fair+`, promises a step to a process that is enabled only now and then. The runtime gives only weak
 * fairness: a process that waits for a lock may find it taken each time that it looks.
 *
 * The two are the same for a step that stays enabled until it is taken, such as the read of one's own mailbox. So the rule looks
 * for a step that can wait for something which others, or the time, can take away again. checker/weak-fairness.ts
 * then drops the note if no property needs it.
 */
import { blocksOf, hasBehaviour, stepsWithin } from '../../../compiler/internals.ts';
import type { Section, Step } from '../../../compiler/internals.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { ModelStep } from '../../model/index.ts';
import type { Resource } from '../../model/machine/placement.ts';
import { partsOfPlan, partsOfPremises } from '../../model/plan/formula-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';

const remedy =
  'A program gets only weak fairness. Write fair instead of fair+, and let the protocol give each process its turn, for example with a queue';

export function strongFairnessNotes(program: CheckedProgram): readonly Note[] {
  const { model } = program;
  if (model.parts.waiting.checksLiveness !== true) return [];
  const steps = program.fairness.flatMap(({ strong, steps }) => (strong ? [...steps] : []));
  const texts = new Set(steps.flatMap((step) => textOfStep(program, model.steps[step] as ModelStep) ?? []));
  const [first] = texts.size > 0 ? texts : textsOfFormulas(program);
  const doubts = first === undefined ? [] : [note('strong-fairness', `${first} ${remedy}`)];
  return [...doubts, ...premiseNotes(program)];
}

/** `SF_vars(P) => <>done` is true of the program too, so it gets no doubt. But it may promise nothing about a real run. */
function premiseNotes({ model }: CheckedProgram): readonly Note[] {
  const property = model.parts.plan.properties.find(({ formula }) =>
    partsOfPremises(formula).some((part) => part.kind === 'fairness' && part.strong),
  );
  if (property === undefined) return [];
  const text = `Property ${property.name} has strong fairness as a premise. A program gets only weak fairness, so its runs may not meet that premise. Check with WF instead`;
  return [note('scope', text)];
}

function textOfStep(program: CheckedProgram, step: ModelStep): string | undefined {
  const { sections, population } = program.model.parts;
  const declaration = population.places[step.process]?.declaration;
  const section = sections.find((one) => one.section.span === step.span)?.section;
  if (declaration === undefined || section === undefined || step.isOfArchetype !== true) return undefined;
  const contested =
    awaitedBy(program, section, declaration).find((one) => canBeTakenAway(program, one, step.process)) ??
    program.readBy(section.body, declaration).find((one) => hasRivalReader(program, one, step.process));
  if (contested === undefined) return undefined;
  return `Assumed: ${step.owner}.${step.label} (${placeTextOf(step.span)}) gets its turn, although ${contested.variable.name} may let it pass only now and then.`;
}

/** The arguments on which the section may block. */
function awaitedBy(
  program: CheckedProgram,
  section: Section,
  declaration: number,
): readonly ProgramParameter[] {
  const steps = stepsWithin(section.body);
  const hasGuard = steps.some(({ kind }) => kind === 'await' || kind === 'choose') || mayPoll(section);
  return steps
    .flatMap((step) => program.accessesOf(step))
    .flatMap((access) =>
      program.targetsOf(access, declaration).filter(({ model }) => {
        const blocksByItself = model === undefined || model === 'Channel';
        return blocksByItself || (hasGuard && !access.isWrite);
      }),
    );
}

/** A round of `while (lock # 0) { skip }` changes nothing, so it is no step for fairness, and waits as `await` does. */
function mayPoll({ label, body }: Section): boolean {
  const staysHere = (step: Step): boolean =>
    step.kind === 'jump' && step.target.kind === 'section' && step.target.label === label;
  const isIdle = (block: readonly Step[]): boolean =>
    block.some(staysHere) && !block.some(({ kind }) => kind === 'set' || kind === 'write');
  return stepsWithin(body).some((step) => step.kind === 'if' && blocksOf(step).some(isIdle));
}

function canBeTakenAway(program: CheckedProgram, argument: ProgramParameter, process: number): boolean {
  const { model, mapping } = argument;
  if (model === 'Clock') return true;
  if (hasBehaviour(model, 'keepsOffers') || mapping.variable === undefined || mapping.isOwnElement === true)
    return false;
  const others = program.parameters.filter(
    (other) =>
      other.mapping.variable === mapping.variable &&
      program.processesOf(other.declaration).some((one) => one !== process),
  );
  // A channel changes for the worse only if another process competes for the same end of it.
  if (model === 'Channel')
    return others.some((other) => [...other.mapping.uses].some((use) => mapping.uses.includes(use)));
  return others.some((other) => model === undefined || other.mapping.uses.includes('w'));
}

/** True if a read waits for a message, a call or a result that another process may take first, as in a pool of workers. */
function hasRivalReader(
  { model, hasSettings }: CheckedProgram,
  argument: ProgramParameter,
  process: number,
): boolean {
  const { mapping, variable } = argument;
  if (!hasBehaviour(argument.model, 'waitsForDelivery')) return false;
  // Beside such formulas, weak-fairness.ts cannot drop a needless doubt, and released checks must still pass.
  if (model.assumedFormulas.length > 0 && !hasSettings) return false;
  if (mapping.variable === undefined || mapping.isOwnElement === true) return false;
  const readers = (model.placement?.resources ?? []).filter(
    ({ parameter }) =>
      parameter.variable === variable &&
      parameter.mapping.uses.includes('r') &&
      hasBehaviour(parameter.model, 'consumes'),
  );
  const own = readers.filter((reader) => reader.process === process);
  return readers.some((rival) => rival.process !== process && own.some((one) => mayOverlap(one, rival)));
}

function mayOverlap({ indices: some }: Resource, { indices: others }: Resource): boolean {
  if (some === undefined || others === undefined) return true;
  return some.some((index) => others.some((other) => sameValue(index, other)));
}

/** `SF_vars(A)` for an action that is not simply a set of labels. We cannot tell which steps it needs. */
function textsOfFormulas({ model }: CheckedProgram): readonly string[] {
  return model.parts.plan.specification.assumptions
    .flatMap(partsOfPlan)
    .filter((part) => part.kind === 'fairness' && part.strong && part.steps === undefined)
    .map(({ span }) => `Assumed: strong fairness of an action${span ? ` (${placeTextOf(span)})` : ''}.`);
}
