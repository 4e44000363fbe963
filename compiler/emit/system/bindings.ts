/**
 * An `instance` line says which resource each parameter has in the model, as in `mapping network[_] via TcpMailbox`. A
 * node can often create the real resource from that line, so that the host need not repeat it. This file decides for
 * each `ref` argument whether that is possible, and what the node needs for it: the initial value, the mailboxes to
 * open, and the types.
 *
 * The resource must behave as the model does. If that is in doubt, the mapping gets an *obstacle*, a reason that the
 * user sees, and the host must create the resource. For example, an ordinary process may change the variable, and that
 * process is not compiled.
 *
 * The compiler also decides here which processes share a variable, and which mailboxes each one reads. Both follow from
 * the elements that a process can touch (variable-uses.ts). runtime/node/binding acts on the result.
 */
import { hasBehaviour } from '../../../catalogue/resource-behaviours.ts';
import { bindableModelOf, isMailbox, isReplica, modelTraits } from '../../../catalogue/resource-models.ts';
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
import { callsHost, constantNamesIn } from '../program/needed-constants.ts';
import type { SpecTypes } from '../types/derive.ts';
import { alternativesOf, expressionsOf, unionOf } from '../types/spec-type.ts';
import type { SpecType } from '../types/spec-type.ts';
import { any } from '../types/value-types.ts';
import { labelsThatAwait } from './awaited-tasks.ts';
import { isSelf } from './computable.ts';
import type { Computable } from './computable.ts';
import { keepsKeys } from './kept-keys.ts';
import { archetypeOf, mappedParameters } from './processes.ts';
import type { MappedParameter } from './processes.ts';
import { variableUses } from './variable-uses.ts';
import type { VariableUse } from './variable-uses.ts';

/** A `ref` argument, with all that a node needs to create its resource. */
export interface BoundParameter extends MappedParameter {
  /** Undefined if the host must create the resource. */
  readonly model?: BindableModel;
  /** The variable's initial value. With `isOwnElement`, that of the element. */
  readonly initial?: Core | undefined;
  /** Sets of the mailboxes that the process reads, or of the elements of a shared variable that it uses. */
  readonly elements?: readonly Core[] | undefined;
  /** The initial state of the model, for the launcher to compare with. See `LoweredInstance.keepsExamples`. */
  readonly examples?: Core | undefined;
  /** The type of the host's data that the resource delivers, if an annotation gives it. */
  readonly reads?: SpecType | undefined;
  /** The same for the data that the resource accepts. */
  readonly writes?: SpecType | undefined;
  /** The type of a stored value or element whose resource has no schema, if the annotations give it. */
  readonly stored?: SpecType | undefined;
  /** The type of the indices of a map of tasks, if an annotation gives it. */
  readonly indices?: SpecType | undefined;
  /** The further data that one schema must accept, since an annotation describes only its own archetype's accesses. */
  readonly widening?: { readonly reads?: SpecType; readonly writes?: SpecType } | undefined;
}

/** The accesses that a model's resource does not support, so that they would fail in the program. */
const refusedUses: Readonly<Partial<Record<BindableModel, 'r' | 'w'>>> = {
  InputChannel: 'w',
  IntervalChannel: 'w',
  OutputChannel: 'r',
};

/** The fields in which the models that start empty keep their contents. */
const contentFields = ['unread', 'values', 'entries', 'expired', 'status', 'changes'];

export class Bindings {
  readonly parameters: readonly BoundParameter[];
  /** The ordinary processes, with the global variables that they change. */
  readonly environment: readonly { readonly declaration: ModelDeclaration; readonly changes: string[] }[];
  private readonly spec: LoweredSpec;
  private readonly types: SpecTypes;
  private readonly computable: Computable;
  private readonly layout: ModelLayout;
  /** The accesses to variables, by instance and parameter. */
  private readonly uses = new Map<unknown, ReadonlyMap<unknown, readonly VariableUse[]>>();
  /** The arguments that are each global variable, by its name. */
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

  /**
   * The accesses of a declaration's processes. A host may pass other values than the model does, so the keys must keep
   * the value parameters as names. Each is therefore disguised as a constant during the analysis, and restored
   * afterwards.
   */
  private usesIn(declaration: ModelDeclaration): readonly VariableUse[] {
    const { instance, body } = declaration;
    const disguises = new Map<object, Core>();
    const args = (instance?.args ?? []).map((argument, position) => {
      const parameter = body.params[position];
      const { span } = argument;
      if (parameter === undefined || parameter.ref) return argument;
      const symbol = { kind: 'constant', name: parameter.name, arity: 0, span } as ConstantSymbol;
      disguises.set(symbol, { kind: 'name', symbol: parameter, span });
      return { kind: 'value', value: { kind: 'name', symbol, span }, span } as const;
    });
    const isConstant = (core: Core): boolean => this.computable.obstacleIn(core) === undefined;
    const restored = (keys: Core): Core =>
      mapCore(keys, (node) => (node.kind === 'name' ? disguises.get(node.symbol) : undefined));
    return variableUses(
      { ...declaration, instance: instance && { ...instance, args } },
      this.layout,
      isConstant,
    ).map((use) => ({ ...use, keys: use.keys && restored(use.keys) }));
  }

  private usesOf({ instance, parameter }: MappedParameter): readonly VariableUse[] {
    return this.uses.get(instance)?.get(parameter) ?? [];
  }

  /** The key of the set of indices for each read, or undefined where that set is unknown. */
  private readsOf(one: MappedParameter): readonly (string | undefined)[] {
    return this.usesOf(one).flatMap(({ isWrite, keys }) => (isWrite ? [] : [keys && keyOf(keys)]));
  }

  /**
   * True if another process seems to read the same mailbox. `if (self = 1) { m := net[1] }` is in the code of all
   * processes, but only one of them may open that mailbox.
   */
  private hasOtherReader(one: MappedParameter, keys: Core): boolean {
    if (!isConstant(keys)) return false;
    const others = this.usersOf(one).filter(
      (user) => user.instance !== one.instance && isMailbox(user.mapping.macro),
    );
    return (
      one.instance.relation === '\\in' || others.some((user) => this.readsOf(user).includes(keyOf(keys)))
    );
  }

  /** True if the spec builds or changes the state of a model by hand, as in `[NewChannel(1) EXCEPT !.values = <<7>>]`. */
  private isInitialisedByHand(initial: Core | undefined): boolean {
    const nodes = new Set<CoreArgument>(initial && [initial]);
    // Iterating over a Set also visits the elements added on the way.
    for (const node of nodes) {
      if (
        node.kind === 'except' ||
        (node.kind === 'record' && node.fields.some(({ name }) => contentFields.includes(name)))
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

  /** Decides how a node binds one argument. */
  private bound(one: MappedParameter): BoundParameter {
    const { instance, parameter, mapping } = one;
    const model = bindableModelOf(mapping);
    if (model === undefined) return mapping.uses === '' ? { ...one, model: 'Placeholder' } : one;
    const traits = modelTraits[model];
    const isClaimed = mapping.claim !== undefined;
    const users = this.usersOf(one).filter((user) => user === one || !isObserver(user));
    // If every process touches only the element at `self`, each can have a resource of its own for that element. A
    // claimed macro may be used like that too: a user's macro models a CRDT as one replica for each process.
    const mayHaveOwnElement = traits.indices === 'none' ? isClaimed : traits.indices !== 'one';
    const isOwnElement =
      parameter.arity > 0 &&
      mayHaveOwnElement &&
      model !== 'Replicated' &&
      users.every(
        (user) => user.parameter.arity > 0 && this.usesOf(user).every(({ keys }) => isOnlySelf(keys)),
      );
    // The resource lives in one node, but several processes use it and one of them changes it. They must share that
    // node.
    const isShared =
      traits.isLocal === true &&
      mapping.variable !== undefined &&
      !isOwnElement &&
      users.some((user) => user.instance !== instance || instance.relation === '\\in') &&
      (!hasBehaviour(model, 'holdsValue') || users.some((user) => user.mapping.uses.includes('w')));
    const needsNoState = model === 'Dummy' ? !mapping.uses.includes('r') : model === 'Crdt' && isClaimed;
    const hasState = traits.hasState === true && !needsNoState;
    // The launcher refuses a claimed mailbox that starts with messages, so it needs the initial value too.
    const needsInitial = hasState || (isClaimed && isMailbox(model));
    const whole = needsInitial ? this.computable.initially(one.argument) : undefined;
    const initial = whole && isOwnElement ? elementAtSelf(whole) : whole;
    const hasFixedKeys =
      (model === 'Persistent' || model === 'Replicated') &&
      users.every(
        (user) =>
          user.parameter.arity === Number(isOwnElement) &&
          keepsKeys(user, this.spec.algorithm as LoweredAlgorithm),
      );
    const facts = {
      ...mapping,
      ...(isOwnElement && { isOwnElement }),
      ...(isShared && { isShared }),
      ...(hasFixedKeys && { hasFixedKeys }),
    };
    const obstacle =
      this.obstacleOf({ ...one, mapping: facts }, model, users) ??
      (hasState && initial === undefined
        ? 'its variable has no single initial value that a program can compute'
        : undefined);
    // The host's own binding of a CRDT is judged by the initial value, so that is kept.
    if (obstacle !== undefined)
      return { ...one, mapping: { ...facts, obstacle }, initial: model === 'Crdt' ? initial : undefined };
    // A process opens only the mailboxes that it reads. It can write to any.
    const isReader = isMailbox(model) || model === 'MailboxLength';
    const keys = this.usesOf(one).flatMap((use) => (isReader && use.isWrite ? [] : [use.keys]));
    const isKnown = (set: Core | undefined): set is Core =>
      set !== undefined && !(isReader && this.hasOtherReader(one, set));
    const isKeyed = traits.indices === 'self' && parameter.arity > 0 && !isOwnElement;
    const elements = (isReader || isShared || isKeyed) && keys.every(isKnown) ? keys : undefined;
    const [reads, writes] = (['reads', 'writes'] as const).map((role) =>
      model === 'Replicated' && parameter.arity > 0
        ? undefined
        : partOf(this.annotationOf(one, role), traits[role]),
    );
    const needsExamples = isMailbox(model)
      ? elements === undefined
      : reads === undefined && ['Endpoint', 'InputChannel', 'FailureDetector'].includes(model);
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
      examples: needsExamples ? this.examplesOf(one, isOwnElement, isReader ? keys : []) : undefined,
      reads,
      writes,
      stored: this.storedTypeOf(one, model, users),
      indices: model === 'Task' ? this.indexTypeOf(one) : undefined,
      widening: this.wideningOf({ ...one, mapping: facts }, model, users, constants),
    };
  }

  /** The spec may store whatever fits a writer's `@writes`, even if no read may give it, such as a marker for a deleted key. */
  private storedTypeOf(
    one: MappedParameter,
    model: BindableModel,
    users: readonly MappedParameter[],
  ): SpecType | undefined {
    const { arity } = one.parameter;
    if (model !== 'Persistent' && !(model === 'Replicated' && arity > 0)) return undefined;
    const writers = users.filter(({ mapping }) => mapping.uses.includes('w'));
    const types = [
      this.annotationOf(one, 'reads'),
      ...writers.map((user) => this.annotationOf(user, 'writes')),
    ];
    if (
      !types.every((type) => type !== undefined) ||
      writers.some(({ parameter }) => parameter.arity !== arity)
    )
      return undefined;
    return callsHost(expressionsOf(types), this.spec) ? undefined : unionOf([...new Set(types)]);
  }

  private indexTypeOf(one: MappedParameter): SpecType | undefined {
    const type = this.annotationOf(one, 'indices');
    return type === undefined || callsHost(expressionsOf([type]), this.spec) ? undefined : type;
  }

  private annotationOf(
    { instance, parameter }: MappedParameter,
    role: 'reads' | 'writes' | 'indices',
  ): SpecType | undefined {
    return this.types.of(`${instance.archetype}.${parameter.name}`, role);
  }

  /**
   * A replica or a shared task gets its schema from one user's annotation, but takes the writes of all. The checker
   * tests each write only against the writer's own `@writes`, so the schema must accept all of those.
   * @param constants Those that the host gives this argument. A type that needs others cannot be tested.
   */
  private wideningOf(
    one: MappedParameter,
    model: BindableModel,
    users: readonly MappedParameter[],
    constants: readonly string[],
  ): BoundParameter['widening'] {
    const isSharedTask = model === 'Task' && one.mapping.isShared === true;
    if (!isReplica(model) && !isSharedTask) return undefined;
    const widened = model === 'Replicated' ? 'reads' : 'writes';
    const own = this.annotationOf(one, widened);
    // If one archetype has the variable to itself, its annotation also stands for writes that have none.
    const isAlone = users.every(({ parameter }) => parameter === one.parameter);
    const written = users
      .filter(({ mapping }) => mapping.uses.includes('w'))
      .map((user) =>
        // The annotation of `ref r[_]` describes an element, not the variable.
        model === 'Replicated' && user.parameter.arity > 0
          ? undefined
          : (this.annotationOf(user, 'writes') ?? (isAlone ? own : undefined)),
      )
      .filter((type) => type !== own)
      .map((type) => partOf(type, modelTraits[model].writes ?? '') ?? any);
    if (own === undefined || written.length === 0) return undefined;
    const needed = constantNamesIn(expressionsOf(written), this.spec);
    return { [widened]: needed.every((name) => constants.includes(name)) ? unionOf(written) : any };
  }

  /** @param read The sets of mailboxes that the process reads. If all are constant, they stand in for the model's state. */
  private examplesOf(
    one: MappedParameter,
    isOwnElement: boolean,
    read: readonly (Core | undefined)[],
  ): Core | undefined {
    if (one.instance.keepsExamples !== true) return undefined;
    if (read.length > 0 && read.every(isConstant))
      return { kind: 'set', elements: read, span: one.instance.span };
    const whole = this.computable.initially(one.argument);
    return whole && isOwnElement ? elementAtSelf(whole) : whole;
  }

  /**
   * The reason why a node cannot create the resource, if there is one. `users` are the arguments that decide the
   * resource of the same variable.
   */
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
    if (hasBehaviour(model, 'onlyObserves') || (model === 'Dummy' && claim !== undefined)) return undefined;
    if (model === 'Endpoint' && users.length > 1 && users.some(({ mapping }) => mapping.uses === 'w'))
      return `one parameter reads the calls of ${variable}, and another answers them`;
    if (
      claim === undefined &&
      hasBehaviour(model, 'startsEmpty') &&
      this.isInitialisedByHand(this.computable.initially(one.argument))
    )
      return `its initial state is not that of ${resourceStates[model]?.[1].split(/\W/)[0]}`;
    const sharers = users.filter((user) => isOwnElement !== true || user.instance === one.instance);
    const other = sharers.find((user) => baseOf(user) !== baseOf(one))?.mapping;
    if (other !== undefined) return `${other.place} maps ${variable} via ${other.macro ?? 'no macro'}`;
    const writer = this.environment.find(({ changes }) => changes.includes(variable ?? ''));
    if (writer !== undefined && (isLocal ?? hasState) === true)
      return `the process ${writer.declaration.name}, which is not compiled, changes ${variable}`;
    return undefined;
  }
}

/** Adds the labels at which the process may rely on a running task, if the argument is a task. */
function withAwaitingLabels(one: BoundParameter, algorithm: LoweredAlgorithm): BoundParameter {
  const { instance, parameter, mapping } = one;
  if (mapping.macro !== 'Task') return one;
  const awaitedAt = labelsThatAwait(parameter, archetypeOf(instance, algorithm), algorithm);
  return { ...one, mapping: { ...mapping, awaitedAt } };
}

/**
 * True if the argument has no say in the resource of its variable. A parameter that the archetype never touches needs
 * no resource, so even a macro of the user's is no obstacle there.
 */
function isObserver({ mapping }: MappedParameter): boolean {
  const model = bindableModelOf(mapping);
  if (model === undefined) return mapping.uses === '';
  return hasBehaviour(model, 'onlyObserves') || (model === 'Dummy' && mapping.claim !== undefined);
}

/** The model whose resource this argument works on. All users of a variable must agree on it. */
function baseOf({ mapping }: MappedParameter): string | undefined {
  const model = bindableModelOf(mapping);
  return model && (modelTraits[model].base ?? model);
}

function isConstant(keys: Core | undefined): keys is Core {
  return (
    keys !== undefined && !anyCore(keys, (node) => node.kind === 'name' && node.symbol.kind !== 'constant')
  );
}

function isOnlySelf(keys: Core | undefined): boolean {
  return keys?.kind === 'set' && keys.elements.every(isSelf);
}

/**
 * The expression `whole[self]`. For `[i \in Ids |-> e]` it is `e` with `self` for `i`, because often only the model
 * knows `Ids`.
 */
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

/** The type of a field, in the records that have it. The field `''` stands for the whole value. */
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

/**
 * A key that is equal for equal sets of indices. It covers every node, because names were replaced by their values, so
 * the text of the whole expression would not be enough.
 */
export function keyOf(set: Core): string {
  return coreNodes(set.kind === 'set' ? set.elements : [set])
    .map((node) => (node.kind === 'name' ? node.symbol.name : spanText(node.span)))
    .concat(set.kind)
    .join('\0');
}
