/**
 * Recognises mapping macros whose reads and writes commute. Such a macro may wait for a message or for room, but must
 * not branch on either, so an access never disables another kind of access or changes its result.
 */
import type {
  Core,
  CoreArgument,
  LoweredMappingMacro,
  ModelLayout,
  ModelVariable,
  Step,
} from '../../../compiler/internals.ts';
import {
  conjunctsOf,
  coreChildren,
  coreNodes,
  isOfLibrary,
  stepExpressions,
  stepsWithin,
} from '../../../compiler/internals.ts';

/**
 * A `queue` gives its oldest message, so a write commutes with reads, but not with other writes. A `pool` gives any
 * message, or the oldest of any sender, so its writes commute with everything. A `relaxed` pool loses a message when it
 * is full.
 */
export type Discipline = 'queue' | 'pool' | 'relaxed';

export interface Mailbox {
  readonly macro: string;
  /** The number of indices that select one mailbox. */
  readonly arity: number;
  readonly discipline: Discipline;
}

const ofLibrary: Readonly<Record<string, Discipline>> = { TcpMailbox: 'pool', RelaxedMailbox: 'relaxed' };

/** The variables that instances map through such a macro, each with the first that is used. */
export function mailboxesOf(layout: ModelLayout): ReadonlyMap<ModelVariable, Mailbox> {
  const disciplines = new Map(layout.mappingMacros.map((macro) => [macro.name, disciplineOf(macro)]));
  const mailboxes = new Map<ModelVariable, Mailbox>();
  for (const { instance, body } of layout.declarations)
    body.params.forEach(({ arity }, position) => {
      const argument = instance?.args[position];
      const macro = instance?.mappings[position] ?? '';
      const variable = argument?.kind === 'variable' ? layout.bySymbol.get(argument.variable) : undefined;
      const discipline = disciplines.get(macro);
      if (variable !== undefined && discipline !== undefined && !mailboxes.has(variable))
        mailboxes.set(variable, { macro, arity, discipline });
    });
  return mailboxes;
}

function disciplineOf(macro: LoweredMappingMacro): Discipline | undefined {
  if ((macro.commit ?? macro.unsent ?? macro.bound) !== undefined) return undefined;
  if (isOfLibrary(macro.span.source) && Object.hasOwn(ofLibrary, macro.name)) return ofLibrary[macro.name];
  if (macro.refused !== undefined) return undefined;
  const fields = stepsWithin([...macro.read, ...macro.write])
    .flatMap(stepExpressions)
    .flatMap((core) => coreNodes([core]))
    .flatMap((node) => (node.kind === 'field' && isVariable(node.record) ? [node.name] : []));
  for (const field of new Set([undefined, ...fields]))
    for (const discipline of ['queue', 'pool'] as const) {
      const store = new Store(field, fields, discipline === 'queue');
      if (store.allows(macro.read, true, undefined) && store.allows(macro.write, false, undefined))
        return discipline;
    }
  return undefined;
}

/** A message that a read knows to be there: the head of a queue, or the name that it has chosen from a bag. */
type Held = 'head' | object | undefined;

/** A sequence or a bag of messages, in `$variable` or in one of its fields. The other fields must not change. */
class Store {
  private readonly field: string | undefined;
  /** All that the macro reads. */
  private readonly fields: readonly string[];
  private readonly isQueue: boolean;

  constructor(field: string | undefined, fields: readonly string[], isQueue: boolean) {
    this.fields = fields;
    this.field = field;
    this.isQueue = isQueue;
  }

  allows(steps: readonly Step[], isRead: boolean, heldBefore: Held): boolean {
    let held = heldBefore;
    return steps.every((step) => {
      const isAllowed = this.allowsStep(step, isRead, held);
      if (step.kind === 'await') {
        if (this.isQueue && conjunctsOf(step.condition).some((each) => this.isNotEmpty(each))) held = 'head';
      } else if (step.kind !== 'assert') held = undefined;
      return isAllowed;
    });
  }

  private allowsStep(step: Step, isRead: boolean, held: Held): boolean {
    const isStable = (core: Core): boolean => this.isStable(core, held);
    const allows = (steps: readonly Step[]): boolean => this.allows(steps, isRead, held);
    const isChange = (core: Core): boolean => (isRead ? this.isRemoval(core, held) : this.isAddition(core));
    switch (step.kind) {
      case 'await':
        return conjunctsOf(step.condition).every(
          (each) => isStable(each) || (isRead ? this.isNotEmpty(each) : this.hasRoom(each)),
        );
      case 'assert':
        return isStable(step.condition);
      case 'if':
        return isStable(step.condition) && allows(step.then) && allows(step.else);
      case 'either':
        return step.branches.every(allows);
      case 'bind':
        return isStable(step.value) && allows(step.body);
      case 'choose':
        if (isRead && !this.isQueue && this.isOf(step.set, 'BagToSet', 'DOMAIN'))
          return this.allows(step.body, isRead, step.symbol);
        return isStable(step.set) && allows(step.body);
      case 'yield':
        return isRead ? isStable(step.value) : this.isUpdate(step.value, isChange);
      case 'setMapped':
        return this.isUpdate(step.value, isChange);
      default:
        return false;
    }
  }

  /** True if the accesses of other processes do not change the value. */
  private isStable(core: CoreArgument, held?: Held): boolean {
    if (held === 'head' && this.isOf(core, 'Head')) return true;
    if (this.isStore(core) || isVariable(core)) return false;
    if (core.kind === 'field' && isVariable(core.record)) return this.field !== undefined;
    return coreChildren(core).every((child) => this.isStable(child, held));
  }

  /** True if the new value of `$variable` differs from the old one at most by `isChange`. */
  private isUpdate(core: Core, isChange: (core: Core) => boolean): boolean {
    const { field } = this;
    if (isVariable(core)) return true;
    if (field === undefined) return isChange(core);
    if (core.kind === 'record')
      return (
        this.fields.every((read) => core.fields.some(({ name }) => name === read)) &&
        core.fields.every(({ name, value }) => (name === field ? isChange(value) : isField(value, name)))
      );
    if (core.kind !== 'except' || !isVariable(core.base) || core.updates.length > 1) return false;
    return core.updates.every(
      ({ path: [key, ...deeper], value }) =>
        key?.kind === 'string' && key.value === field && deeper.length === 0 && isChange(value),
    );
  }

  private isAddition(core: Core): boolean {
    const [store, message] = operandsOf(core, this.isQueue ? 'Append' : '(+)');
    return this.isStore(store) && message !== undefined && this.isStable(message);
  }

  private isRemoval(core: Core, held: Held): boolean {
    if (this.isQueue) return held === 'head' && this.isOf(core, 'Tail');
    const [store, bag] = operandsOf(core, '(-)');
    const [set] = operandsOf(bag, 'SetToBag');
    const isChosen = (each: Core): boolean => each.kind === 'name' && each.symbol === held;
    return this.isStore(store) && set?.kind === 'set' && set.elements.every(isChosen);
  }

  private isNotEmpty(core: Core): boolean {
    const [left, right] = operandsOf(core, '>', '/=');
    if (this.isOf(left, this.isQueue ? 'Len' : 'BagCardinality'))
      return right?.kind === 'integer' && right.value === 0n;
    const isEmpty = (right?.kind === 'tuple' && right.elements.length === 0) || nameOf(right) === 'EmptyBag';
    return this.isStore(left) && isEmpty;
  }

  /** The writes to a bounded bag would not commute. */
  private hasRoom(core: Core): boolean {
    const [size, bound] = operandsOf(core, '<', '<=');
    return this.isQueue && this.isOf(size, 'Len') && bound !== undefined && this.isStable(bound);
  }

  private isOf(core: CoreArgument | undefined, ...operators: readonly string[]): boolean {
    return this.isStore(operandsOf(core, ...operators)[0]);
  }

  /** In an update that is allowed, `@` can only be the store. */
  private isStore(core: CoreArgument | undefined): boolean {
    if (core?.kind === 'atSign') return true;
    return this.field === undefined ? isVariable(core) : isField(core, this.field);
  }
}

function isVariable(core: CoreArgument | undefined): boolean {
  return core?.kind === 'special' && core.name === 'variable';
}

function isField(core: CoreArgument | undefined, name: string): boolean {
  return core?.kind === 'field' && core.name === name && isVariable(core.record);
}

/** The name of a built-in or standard operator. */
function nameOf(core: CoreArgument | undefined): string | undefined {
  if (core?.kind === 'primitive') return core.operator;
  return core?.kind === 'apply' && core.operator.kind === 'standard' ? core.operator.name : undefined;
}

/** Empty unless the expression applies one of the operators. */
function operandsOf(
  core: CoreArgument | undefined,
  ...operators: readonly string[]
): readonly CoreArgument[] {
  return core !== undefined && operators.includes(nameOf(core) ?? '') ? coreChildren(core) : [];
}
