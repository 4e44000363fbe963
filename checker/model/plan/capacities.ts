/**
 * The settings can give a buffer less room than its model has. The program then blocks or fails where the model goes on.
 *
 * Shrinking the model would hide behaviours, because a real sender also has a buffer of its own. So a check proves that
 * the room suffices: it adds an invariant for a buffer that fills over several steps, and counts the accesses of one
 * step to an input or an output, which the host serves between steps.
 */
import type { Diagnostic, ModelLayout, PhaseResult, Step } from '../../../compiler/internals.ts';
import { Computable, claimFor, withPassedOn } from '../../../compiler/internals.ts';
import type { Core, LoweredSpec } from '../../../compiler/internals.ts';
import { asFunction, isFunctionLike, isTuple } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Capacity, ProgramSettings } from '../../config/index.ts';
import { programParameters } from './program-plan.ts';
import type { ProgramParameter } from './program-plan.ts';
import { settingsError } from './settings-names.ts';

/** An invariant that holds while a buffer of the model fits into that of the program. */
export interface CapacityInvariant {
  readonly name: string;
  readonly text: string;
  /** The cause of a violation, and its remedy. */
  readonly advice: string;
}

interface SpecTools {
  readonly bound: { readonly spec: LoweredSpec };
  readonly layout: ModelLayout;
  constantValue(core: Core): Value | undefined;
}

/** The limits in bytes. A model has no sizes. */
export function isInBytes({ option }: Capacity): boolean {
  return option.endsWith('Bytes');
}

/** Those of a node apply to every process with such a parameter, since the model's nodes may be others. */
export function capacitiesOf(
  { name, instance, parameter, mapping }: Omit<ProgramParameter, 'elements'>,
  { claims, parameters }: ProgramSettings,
): readonly Capacity[] {
  const given = parameters.filter((one) => one.name === parameter.name);
  const ofNodes = given.filter(({ section }) => section === 'nodes').flatMap((one) => one.capacities);
  const own = given.find(({ section, owner }) => section === 'archetypes' && owner === instance.archetype);
  const claim = claimFor(claims, name, mapping);
  const defaults = claim?.capacities.filter(
    ({ option }) => own?.capacities.some((one) => one.option === option) !== true,
  );
  return [...ofNodes, ...(own?.capacities ?? []), ...(defaults ?? [])];
}

/** Leaves out those that the settings give for one node. */
export function capacitiesOnAllNodes(
  argument: ProgramParameter,
  settings: ProgramSettings,
): readonly Capacity[] {
  const parameters = settings.parameters.filter(({ section }) => section !== 'nodes');
  return capacitiesOf(argument, { ...settings, parameters });
}

/**
 * The smallest value that an option has for these arguments, on any node.
 * @param byDefault Counts for an argument unless the settings give the option for all its nodes.
 */
export function smallestCapacityOf(
  users: readonly ProgramParameter[],
  settings: ProgramSettings,
  option: string,
  byDefault: number,
): number {
  const valuesAmong = (capacities: readonly Capacity[]): readonly number[] =>
    capacities.filter((one) => one.option === option).map(({ most }) => most);
  const values = users.flatMap((user) => {
    const [onAllNodes = byDefault] = valuesAmong(capacitiesOnAllNodes(user, settings));
    return [onAllNodes, ...valuesAmong(capacitiesOf(user, settings))];
  });
  return values.length === 0 ? byDefault : Math.min(...values);
}

export function capacityInvariants(
  settings: ProgramSettings,
  spec: SpecTools,
): PhaseResult<readonly CapacityInvariant[]> {
  const invariants = new Map<string, CapacityInvariant>();
  const errors = new Map<string, Diagnostic>();
  for (const parameter of programParameters(spec.bound.spec, spec.layout, settings))
    for (const capacity of capacitiesOf(parameter, settings)) {
      const outcome = judged(parameter, capacity, spec);
      if (outcome === undefined) continue;
      if ('text' in outcome) invariants.set(outcome.name, outcome);
      else {
        const message = `${capacity.place}: ${outcome.cause}`;
        errors.set(message, settingsError(settings, message, outcome.remedy));
      }
    }
  return { value: [...invariants.values()], diagnostics: [...errors.values()] };
}

interface Objection {
  readonly cause: string;
  readonly remedy: string;
}

/** Undefined if the capacity needs no invariant. */
function judged(
  parameter: ProgramParameter,
  capacity: Capacity,
  spec: SpecTools,
): CapacityInvariant | Objection | undefined {
  const { name, model, mapping, variable } = parameter;
  const { option, most, place } = capacity;
  if (model === undefined || mapping.uses === '') return undefined;
  if (most === 0)
    return {
      cause: `${option} of ${name} is no whole number of at least 1.`,
      remedy: 'Write one such as 100.',
    };
  if (isInBytes(capacity)) return undefined;
  if (model === 'InputChannel' || model === 'OutputChannel' || model === 'SingleOutputChannel') {
    const needed = mostAccessesInOneStep(parameter, spec.layout);
    if (needed <= most) return undefined;
    return {
      cause: `${name} has the ${option} ${most}, but one step may need room for ${needed} values.`,
      remedy: `Raise it to ${needed}, or put labels between the accesses.`,
    };
  }
  const invariant = (fits: (buffer: string) => string, otherRemedy = ''): CapacityInvariant => ({
    name: `"${variable.name} fits ${option}: ${most}"`,
    text: forEachBuffer(parameter, fits),
    advice: `${place} gives ${name} less room than the model uses, so the program may block or lose data here. Raise ${option}${otherRemedy}.`,
  });
  const isShort = (sequence: string): string => `${most + 1} \\notin DOMAIN ${sequence}`;
  if (mapping.claim !== undefined) {
    if (model === 'Endpoint' || !startsAsSequences(parameter, spec))
      return {
        cause: `${name} has the ${option} ${most}, but the check cannot count what ${variable.name} holds.`,
        remedy: `Map it via ${model} in the spec, or remove ${option}.`,
      };
    // The empty sequence is also the empty bag, which must not pass for a short queue.
    const fits = (queue: string): string =>
      `DOMAIN ${queue} = {} \\/ (1 \\in DOMAIN ${queue} /\\ ${isShort(queue)})`;
    return invariant(fits, `, or let its macro block at ${most}`);
  }
  // The model of a relaxed mailbox loses any message already.
  if (model === 'RelaxedMailbox') return undefined;
  if (model === 'TcpMailbox' || model === 'MailboxLength')
    return invariant(
      (mailbox) => `\\A capacity_queue \\in ${mailbox}.unread : ${isShort('capacity_queue.messages')}`,
      `, or give the model the same bound with NewBoundedMailboxes(ids, ${most})`,
    );
  if (model === 'Endpoint') return invariant((endpoint) => isShort(callsInHand(endpoint)));
  return {
    cause: `${name} is bound to a ${model}, which has no option ${option}.`,
    remedy: model.endsWith('Channel') ? 'Remove it. The capacity is that of the spec.' : 'Remove it.',
  };
}

/** The open calls that a step has asked for, as a sequence. A full endpoint may refuse any other without harm. */
function callsInHand(endpoint: string): string {
  const isInHand = `"open" \\in DOMAIN ${endpoint} /\\ capacity_id \\in DOMAIN ${endpoint}.open /\\ ${endpoint}.open[capacity_id].stage # "queued"`;
  return `SelectSeq([capacity_id \\in DOMAIN ${endpoint}.calls |-> capacity_id], LAMBDA capacity_id : ${isInHand})`;
}

/** A variable has a buffer for each index, and for each process if it is no global one. */
function forEachBuffer({ variable, mapping }: ProgramParameter, fits: (buffer: string) => string): string {
  const depth = (mapping.arity ?? 0) + Number(variable.place.kind === 'own');
  let buffer = variable.name;
  let quantifiers = '';
  for (let level = 1; level <= depth; level += 1) {
    quantifiers += `\\A capacity_${level} \\in DOMAIN ${buffer} : `;
    buffer += `[capacity_${level}]`;
  }
  return quantifiers + fits(buffer);
}

function startsAsSequences({ argument, mapping }: ProgramParameter, spec: SpecTools): boolean {
  const areSequences = (value: Value, arity: number): boolean => {
    if (arity === 0) return isTuple(value);
    if (!isFunctionLike(value)) return false;
    const buffers = asFunction(value);
    return Array.from({ length: buffers.size }, (_, position) => buffers.valueAt(position)).every((one) =>
      areSequences(one, arity - 1),
    );
  };
  const initial = new Computable(spec.bound.spec).initially(argument);
  const value = initial && spec.constantValue(initial);
  return value !== undefined && areSequences(value, mapping.arity ?? 0);
}

/** The most reads and writes on one path from a label to the next, also in the procedures that get the parameter. */
function mostAccessesInOneStep({ declaration, parameter }: ProgramParameter, layout: ModelLayout): number {
  const bodies = [layout.declarations[declaration]?.body ?? [], layout.procedures].flat();
  const sections = bodies.flatMap((body) => body.sections);
  const aliases = withPassedOn([parameter], bodies);
  const onPath = (steps: readonly Step[]): number => steps.reduce((sum, step) => sum + inStep(step), 0);
  const inStep = (step: Step): number => {
    if (step.kind === 'read' || step.kind === 'write') return Number(aliases.has(step.parameter));
    if (step.kind === 'if') return Math.max(onPath(step.then), onPath(step.else));
    if (step.kind === 'either') return Math.max(...step.branches.map(onPath));
    return step.kind === 'bind' || step.kind === 'choose' ? onPath(step.body) : 0;
  };
  return Math.max(0, ...sections.map(({ body }) => onPath(body)));
}
