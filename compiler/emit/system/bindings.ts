/** Decides for each `ref` argument whether a node can create its resource, and from what. */
import { bindableModelOf, isMailbox, modelTraits } from '../../../catalogue/resource-models.ts';
import type { BindableModel } from '../../../catalogue/resource-models.ts';
import {
  anyCore,
  boundSymbols,
  coreChildren,
  coreNodes,
  definitionChildren,
  definitionUsedBy,
  mapCore,
  substituted,
} from '../../lower/index.ts';
import type { Core, CoreArgument, LoweredAlgorithm, LoweredSpec } from '../../lower/index.ts';
import { resourceStates } from '../../resolve/index.ts';
import type { ConstantSymbol } from '../../resolve/index.ts';
import { spanText } from '../../source/index.ts';
import { modelLayout } from '../model/layout.ts';
import type { ModelDeclaration, ModelLayout } from '../model/layout.ts';
import { constantNamesIn } from '../program/needed-constants.ts';
import type { SpecTypes } from '../types/derive.ts';
import { alternativesOf, expressionsOf, unionOf } from '../types/spec-type.ts';
import type { SpecType } from '../types/spec-type.ts';
import { labelsThatAwait } from './awaited-tasks.ts';
import { isSelf } from './computable.ts';
import type { Computable } from './computable.ts';
import { archetypeOf, mappedParameters } from './processes.ts';
import type { MappedParameter } from './processes.ts';
import { variableUses } from './variable-uses.ts';
import type { VariableUse } from './variable-uses.ts';

export interface BoundParameter extends MappedParameter {
  /** Undefined if the host must create the resource. */
  readonly model?: BindableModel;
  /** The variable's initial value. With `isOwnElement`, that of the element. */
  readonly initial?: Core | undefined;
  /** Sets of the mailboxes that the process reads, or of the elements of a shared variable that it uses. */
  readonly elements?: readonly Core[] | undefined;
  /** The state of the model of an endpoint or an input channel. See `LoweredInstance.keepsExamples`. */
  readonly examples?: Core | undefined;
  readonly reads?: SpecType | undefined;
  readonly writes?: SpecType | undefined;
}

/** These macros neither change the variable nor decide its resource. */
const bystanders: readonly unknown[] = ['MailboxLength', 'FailureDetector', 'Placeholder'];
/** A read of these leaves the variable as it is. */
const passive: readonly unknown[] = [
  'SharedVariable',
  'Immutable',
  'Persistent',
  'PersistentLog',
  'FileSystem',
];

/** No model has a use for these accesses, so they would fail in the program. */
const refusedUses: Readonly<Partial<Record<BindableModel, 'r' | 'w'>>> = {
  InputChannel: 'w',
  IntervalChannel: 'w',
  OutputChannel: 'r',
};

/** A new resource of these has no `contents`. */
const startingEmpty = [
  'TcpMailbox',
  'RelaxedMailbox',
  'Channel',
  'IntervalChannel',
  'PersistentLog',
  'Timer',
  'ElectionTimer',
  'Task',
  'Crdt',
];
const contents = ['unread', 'values', 'entries', 'expired', 'status', 'changes'];

export class Bindings {
  readonly parameters: readonly BoundParameter[];
  /** The ordinary processes, with the global variables that they change. */
  readonly environment: readonly { readonly declaration: ModelDeclaration; readonly changes: string[] }[];
  private readonly spec: LoweredSpec;
  private readonly types: SpecTypes;
  private readonly computable: Computable;
  private readonly layout: ModelLayout;
  /** By instance and parameter. */
  private readonly uses = new Map<unknown, ReadonlyMap<unknown, readonly VariableUse[]>>();
  private readonly users = new Map<unknown, MappedParameter[]>();

  constructor(spec: LoweredSpec, algorithm: LoweredAlgorithm, types: SpecTypes, computable: Computable) {
    this.spec = spec;
    this.types = types;
    this.computable = computable;
    this.layout = modelLayout(algorithm);
    const mapped = mappedParameters(algorithm);
    for (const one of mapped) {
      const key = one.mapping.variable ?? one;
      this.users.set(key, [...(this.users.get(key) ?? []), one]);
    }
    this.environment = this.layout.declarations.flatMap((declaration) => {
      const uses = this.usesIn(declaration);
      const byParameter = new Map<unknown, VariableUse[]>(uses.map(({ parameter }) => [parameter, []]));
      for (const use of uses) byParameter.get(use.parameter)?.push(use);
      this.uses.set(declaration.instance, byParameter);
      const changes = new Set(uses.flatMap(({ isWrite, variable }) => (isWrite ? variable.name : [])));
      return declaration.instance === undefined ? [{ declaration, changes: [...changes] }] : [];
    });
    this.parameters = mapped.map((one) => withAwaitingLabels(this.bound(one), algorithm));
  }

  /** All arguments that are the same variable, this one included. */
  usersOf(one: MappedParameter): readonly MappedParameter[] {
    return this.users.get(one.mapping.variable) ?? [one];
  }

  /** A host may pass other values than the model does, so the keys keep the value parameters as names. */
  private usesIn(declaration: ModelDeclaration): readonly VariableUse[] {
    const { instance, body } = declaration;
    const standIns = new Map<object, Core>();
    const args = (instance?.args ?? []).map((argument, position) => {
      const parameter = body.params[position];
      const { span } = argument;
      if (parameter === undefined || parameter.ref) return argument;
      const symbol = { kind: 'constant', name: parameter.name, arity: 0, span } as ConstantSymbol;
      standIns.set(symbol, { kind: 'name', symbol: parameter, span });
      return { kind: 'value', value: { kind: 'name', symbol, span }, span } as const;
    });
    const isConstant = (core: Core): boolean => this.computable.obstacleIn(core) === undefined;
    const restored = (keys: Core): Core =>
      mapCore(keys, (node) => (node.kind === 'name' ? standIns.get(node.symbol) : undefined));
    return variableUses(
      { ...declaration, instance: instance && { ...instance, args } },
      this.layout,
      isConstant,
    ).map((use) => ({ ...use, keys: use.keys && restored(use.keys) }));
  }

  private usesOf({ instance, parameter }: MappedParameter): readonly VariableUse[] {
    return this.uses.get(instance)?.get(parameter) ?? [];
  }

  private readsOf(one: MappedParameter): readonly (string | undefined)[] {
    return this.usesOf(one).flatMap(({ isWrite, keys }) => (isWrite ? [] : [keys && keyOf(keys)]));
  }

  /** `if (self = 1) { m := net[1] }` is in the code of all processes, but only one of them may open that mailbox. */
  private hasOtherReader(one: MappedParameter, keys: Core): boolean {
    if (anyCore(keys, (node) => node.kind === 'name' && node.symbol.kind !== 'constant')) return false;
    const others = this.usersOf(one).filter(
      (user) => user.instance !== one.instance && isMailbox(user.mapping.macro),
    );
    return (
      one.instance.relation === '\\in' || others.some((user) => this.readsOf(user).includes(keyOf(keys)))
    );
  }

  /** True if the spec builds or changes the state of a model by hand, as in `[NewChannel(1) EXCEPT !.values = <<7>>]`. */
  private isFilled(initial: Core | undefined): boolean {
    const nodes = new Set<CoreArgument>(initial && [initial]);
    // Iterating over a Set also visits the elements added on the way.
    for (const node of nodes) {
      if (
        node.kind === 'except' ||
        (node.kind === 'record' && node.fields.some(({ name }) => contents.includes(name)))
      )
        return true;
      const used = definitionUsedBy(node);
      if (used !== undefined && this.spec.outline.libraries.has(used)) continue;
      const { definition } = (used && this.spec.operators.find(({ symbol }) => symbol === used)) ?? {};
      for (const next of [...coreChildren(node), ...(definition ? definitionChildren(definition) : [])])
        nodes.add(next);
    }
    return false;
  }

  private bound(one: MappedParameter): BoundParameter {
    const { instance, parameter, mapping } = one;
    const model = bindableModelOf(mapping);
    if (model === undefined) return mapping.uses === '' ? { ...one, model: 'Placeholder' } : one;
    const traits = modelTraits[model];
    const isClaimed = mapping.claim !== undefined;
    const users = this.usersOf(one).filter((user) => user === one || !isBystander(user));
    // A macro of the user's models a CRDT as one replica for each process.
    const mayHaveOwnElement = traits.indices === 'none' ? isClaimed : traits.indices !== 'one';
    const isOwnElement =
      parameter.arity > 0 &&
      mayHaveOwnElement &&
      model !== 'Replicated' &&
      users.every(
        (user) => user.parameter.arity > 0 && this.usesOf(user).every(({ keys }) => isOnlySelf(keys)),
      );
    const isShared =
      traits.isLocal === true &&
      mapping.variable !== undefined &&
      !isOwnElement &&
      users.some((user) => user.instance !== instance || instance.relation === '\\in') &&
      (!passive.includes(model) || users.some((user) => user.mapping.uses.includes('w')));
    const needsNoState = model === 'Dummy' ? !mapping.uses.includes('r') : model === 'Crdt' && isClaimed;
    const hasState = traits.hasState === true && !needsNoState;
    // The launcher refuses a claimed mailbox that starts with messages.
    const needsInitial = hasState || (isClaimed && isMailbox(model));
    const whole = needsInitial ? this.computable.initially(one.argument) : undefined;
    const initial = whole && isOwnElement ? elementAtSelf(whole) : whole;
    const facts = { ...mapping, ...(isOwnElement && { isOwnElement }), ...(isShared && { isShared }) };
    const obstacle =
      this.obstacleOf({ ...one, mapping: facts }, model, users) ??
      (hasState && initial === undefined
        ? 'its variable has no single initial value that a program can compute'
        : undefined);
    // A binding of a CRDT is judged by its initial value.
    if (obstacle !== undefined)
      return { ...one, mapping: { ...facts, obstacle }, initial: model === 'Crdt' ? initial : undefined };
    const isReader = isMailbox(model) || model === 'MailboxLength';
    const keys = this.usesOf(one).flatMap((use) => (isReader && use.isWrite ? [] : [use.keys]));
    const isKnown = (set: Core | undefined): set is Core =>
      set !== undefined && !(isReader && this.hasOtherReader(one, set));
    const isKeyed = traits.indices === 'self' && parameter.arity > 0 && !isOwnElement;
    const elements = (isReader || isShared || isKeyed) && keys.every(isKnown) ? keys : undefined;
    const [reads, writes] = (['reads', 'writes'] as const).map((role) =>
      model === 'Replicated' && parameter.arity > 0
        ? undefined
        : partOf(this.types.of(`${instance.archetype}.${parameter.name}`, role), traits[role]),
    );
    const schemas = expressionsOf([reads ?? [], writes ?? []].flat());
    const constants = constantNamesIn(
      [initial ?? [], isReader || isKeyed ? (elements ?? []) : [], schemas].flat(),
      this.spec,
    );
    return {
      ...one,
      mapping: { ...facts, ...(constants.length > 0 && { constants }) },
      model,
      initial,
      elements,
      examples: reads === undefined ? this.examplesOf(one, model, isOwnElement) : undefined,
      reads,
      writes,
    };
  }

  private examplesOf(one: MappedParameter, model: BindableModel, isOwnElement: boolean): Core | undefined {
    if (one.instance.keepsExamples !== true) return undefined;
    if (model !== 'Endpoint' && model !== 'InputChannel') return undefined;
    const whole = this.computable.initially(one.argument);
    return whole && isOwnElement ? elementAtSelf(whole) : whole;
  }

  private obstacleOf(
    one: MappedParameter,
    model: BindableModel,
    users: readonly MappedParameter[],
  ): string | undefined {
    const { variable, arity = 0, isOwnElement, claim } = one.mapping;
    const hasKnownKeys = this.usesOf(one).every(({ keys }) => keys !== undefined);
    const { indices, isLocal, hasState } = modelTraits[model];
    if (indices === 'one' && arity !== 1) return `${model} needs exactly one index`;
    const refused = refusedUses[model];
    if (claim !== undefined && refused !== undefined && one.mapping.uses.includes(refused))
      return `the claimed ${model} cannot be ${refused === 'w' ? 'written' : 'read'}`;
    if (indices === 'none' && arity > Number(isOwnElement === true))
      return `each index would need a ${model} of its own`;
    if (indices === 'self' && (arity > 1 || (arity === 1 && !hasKnownKeys)))
      return 'its index depends on more than self, the constants and the value parameters';
    if (isMailbox(model) && variable === undefined) return 'its mailboxes are no global variable';
    if (model === 'MailboxLength' && !users.some(({ mapping }) => isMailbox(bindableModelOf(mapping))))
      return 'no parameter maps its variable via TcpMailbox or RelaxedMailbox';
    // Only the launcher reads claims, and it puts the process on the node that reads the mailbox.
    if (model === 'MailboxLength' && !(claim !== undefined && hasKnownKeys)) {
      const own = users
        .filter((user) => user !== one && user.instance === one.instance)
        .flatMap((user) => this.readsOf(user));
      if (this.usesOf(one).some(({ keys }) => !isOnlySelf(keys) && !own.includes(keys && keyOf(keys))))
        return 'it counts a mailbox that the process does not read';
    }
    if (bystanders.includes(model) || (model === 'Dummy' && claim !== undefined)) return undefined;
    if (model === 'Endpoint' && users.length > 1 && users.some(({ mapping }) => mapping.uses === 'w'))
      return `one parameter reads the calls of ${variable}, and another answers them`;
    if (
      claim === undefined &&
      startingEmpty.includes(model) &&
      this.isFilled(this.computable.initially(one.argument))
    )
      return `its initial state is not that of ${resourceStates[model]?.[1].split(/\W/)[0]}`;
    const rivals = users.filter((user) => isOwnElement !== true || user.instance === one.instance);
    const other = rivals.find((user) => baseOf(user) !== baseOf(one))?.mapping;
    if (other !== undefined) return `${other.place} maps ${variable} via ${other.macro ?? 'no macro'}`;
    const writer = this.environment.find(({ changes }) => changes.includes(variable ?? ''));
    if (writer !== undefined && (isLocal ?? hasState) === true)
      return `the process ${writer.declaration.name}, which is not compiled, changes ${variable}`;
    return undefined;
  }
}

function withAwaitingLabels(one: BoundParameter, algorithm: LoweredAlgorithm): BoundParameter {
  const { instance, parameter, mapping } = one;
  if (mapping.macro !== 'Task') return one;
  const awaitedAt = labelsThatAwait(parameter, archetypeOf(instance, algorithm), algorithm);
  return { ...one, mapping: { ...mapping, awaitedAt } };
}

/** A parameter that the archetype never touches needs no resource, so a macro of the user's is no obstacle there. */
function isBystander({ mapping }: MappedParameter): boolean {
  const model = bindableModelOf(mapping);
  if (model === undefined) return mapping.uses === '';
  return bystanders.includes(model) || (model === 'Dummy' && mapping.claim !== undefined);
}

function baseOf({ mapping }: MappedParameter): string | undefined {
  const model = bindableModelOf(mapping);
  return model && (modelTraits[model].base ?? model);
}

function isOnlySelf(keys: Core | undefined): boolean {
  return keys?.kind === 'set' && keys.elements.every(isSelf);
}

/** `[i \in Ids |-> e][self]` needs no `Ids`, which often only the model knows. */
function elementAtSelf(whole: Core): Core {
  const { span } = whole;
  const self: Core = { kind: 'name', symbol: { kind: 'self', name: 'self', span: undefined }, span };
  if (whole.kind === 'function') {
    const names = boundSymbols(whole.bounds);
    if (names.length === 1 && whole.bounds[0]?.patterns[0] === names[0])
      return substituted(whole.body, names, [self]);
  }
  return { kind: 'functionApplication', function: whole, args: [self], span };
}

/** The type of a field, in the records that have it. */
function partOf(type: SpecType | undefined, field: string | undefined): SpecType | undefined {
  if (type === undefined || field === undefined) return undefined;
  if (field === '') return type;
  const shapes = alternativesOf(type);
  if (!shapes.every((shape) => shape.kind === 'record')) return undefined;
  const parts = shapes.flatMap(({ fields }) =>
    fields.flatMap(([name, part]) => (name === field ? [part] : [])),
  );
  return parts.length === 0 ? undefined : unionOf(parts);
}

/** Equal for equal sets. Names were replaced by their values, so equal text at the top would not be enough. */
export function keyOf(set: Core): string {
  return coreNodes(set.kind === 'set' ? set.elements : [set])
    .map((node) => (node.kind === 'name' ? node.symbol.name : spanText(node.span)))
    .concat(set.kind)
    .join('\0');
}
