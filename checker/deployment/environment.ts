/** Carries the variables outside the frames of processes from the earlier model to the new one. */
import { slotOf } from '../../compiler/internals.ts';
import type { ModelVariable } from '../../compiler/internals.ts';
import {
  TlaRecord,
  domain,
  elements,
  isFunctionLike,
  makeFunctionFromEntries,
  makeRecordFromObject,
  sameValue,
} from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { partIn, setPart } from '../model/internals.ts';
import type { SlotValues } from '../model/internals.ts';
import { elementsOf } from '../model/machine/callers.ts';
import { isOfResources } from '../model/plan/built-in.ts';
import { DeploymentProblem, fieldsOf } from './processes.ts';
import type { Binding, Process } from './processes.ts';
import type { Release } from './release.ts';
import { crdtKindOf, isSameCrdtKind, mayContinue, withElements } from './stored-copies.ts';
import type { StoredCopy, Written } from './stored-copies.ts';

/** The fields in which built-in macros keep the arguments of `NewTask` and the like. These come from the new spec. */
const settings: ReadonlyMap<string | undefined, readonly string[]> = new Map(
  Object.entries({
    TcpMailbox: ['capacity'],
    RelaxedMailbox: ['capacity'],
    MailboxLength: ['capacity'],
    Channel: ['capacity', 'default'],
    IntervalChannel: ['capacity', 'default'],
    InputChannel: ['inputs'],
    Endpoint: ['requests'],
    Task: ['results', 'key'],
    Clock: ['end'],
    PersistentLog: ['commands'],
    Nested: ['values'],
  }),
);

type Fate =
  | 'kept'
  | 'reset'
  | 'added'
  | 'removed'
  | 'renamed'
  | 'redefined'
  | 'redefinedOnDisk'
  | 'redefinedInReplicas';

export class Environment {
  /** Pairs of an earlier variable and a new one. */
  private readonly links: (readonly [from: Binding, to: Binding])[] = [];
  /** Pairs that are not linked, because they have different names on the disk. */
  private readonly renamed: (readonly [from: Binding, to: Binding])[] = [];
  private readonly earlier: Release;
  private readonly later: Release;
  private readonly starts = new Map<SlotValues, readonly SlotValues[]>();

  /** `pairs` are the processes that both models have. Throws DeploymentProblem. */
  constructor(earlier: Release, later: Release, pairs: readonly (readonly [Process, Process])[]) {
    this.earlier = earlier;
    this.later = later;
    const named = (among: readonly Binding[], { name }: Binding): Binding | undefined =>
      among.find((each) => each.name === name);
    const globals = globalsOf(earlier);
    for (const to of globalsOf(later)) this.link(this.storedAs(to) ?? named(globals, to), to);
    for (const [{ bindings: old }, { bindings }] of pairs)
      bindings.forEach((to, position) => {
        const only = (own: readonly Binding[], others: readonly Binding[]): readonly Binding[] =>
          own.filter((each) => each.macro === to.macro && !named(others, each));
        const gone = only(old, bindings);
        const added = only(bindings, old);
        const renamed =
          gone.length === added.length
            ? gone[added.indexOf(to)]
            : gone.find((each) => each === old[position]);
        this.link(this.storedAs(to) ?? named(old, to) ?? renamed, to);
      });
  }

  /** The slot of the new model that carries on an earlier one. */
  slotAfter(slot: number): number | undefined {
    return this.links.find(([from]) => from.slot === slot)?.[1].slot;
  }

  /** The slot of the earlier model that a new one carries on. */
  slotBefore(slot: number): number | undefined {
    return this.links.find(([, to]) => to.slot === slot)?.[0].slot;
  }

  /** The earlier variable that is stored under the name of this one. */
  private storedAs(to: Binding): Binding | undefined {
    const copies = copiesOf(this.later, to).filter(({ name }) => name !== undefined);
    return this.earlier.copies.find(
      (from) => from.name !== undefined && copies.some((each) => mayContinue(from, each)),
    )?.binding;
  }

  private link(from: Binding | undefined, to: Binding): void {
    if (from === undefined || this.links.some(([a, b]) => a.slot === from.slot || b.slot === to.slot)) return;
    // A CRDT that changes its type or its durability does not get its earlier state.
    if (!isSameCrdtKind(crdtKindOf(this.earlier, from), crdtKindOf(this.later, to))) return;
    const old = copiesOf(this.earlier, from);
    const copies = copiesOf(this.later, to);
    if (old.length > 0 && copies.length > 0 && !old.some((a) => copies.some((b) => mayContinue(a, b)))) {
      if (old[0]?.name !== copies[0]?.name) this.renamed.push([from, to]);
      return;
    }
    const isAlike =
      from.macro === to.macro ||
      this.settingsOf(from, this.earlier)?.join() === this.settingsOf(to, this.later)?.join();
    // One task is no map of tasks. Any other variable has the same value, however a process indexes it.
    const hasSameShape = from.arity === to.arity || this.settingsOf(to, this.later) === undefined;
    if (isAlike && hasSameShape) this.links.push([from, to]);
  }

  private settingsOf({ macro }: Binding, { model }: Release): readonly string[] | undefined {
    const { span } = model.parts.layout.mappingMacros.find(({ name }) => name === macro) ?? {};
    return isOfResources(span) ? settings.get(macro) : undefined;
  }

  /** The names of the variables, by their fate. */
  get names(): Readonly<Record<Fate, readonly string[]>> {
    const { earlier, later, links } = this;
    const isVolatile = (side: Release, { slot }: Binding): boolean =>
      side.processes.some(({ node }) => node?.volatile.some((part) => part.slot === slot));
    const kept = links.filter(([from, to]) => !isVolatile(earlier, from) && !isVolatile(later, to));
    const namesOf = (some: typeof links): readonly string[] =>
      some.map(([{ variable: from }, { variable: to }]) =>
        from.name === to.name ? to.name : `${to.name} (from ${from.name})`,
      );
    const isRedefined = ([from, to]: (typeof links)[number]): boolean =>
      this.settingsOf(to, later) === undefined &&
      to.macro !== 'Immutable' &&
      !later.initial.every((fresh) => occurs(fresh[to.slot], earlier, from));
    const redefined = kept.filter(isRedefined);
    const loadedAs = (wanted: string): typeof links =>
      redefined.filter(([from, to]) => this.isLoaded(from, to) && copiesOf(later, to)[0]?.model === wanted);
    const unlinked = (side: Release, end: 0 | 1): readonly string[] =>
      [...globalsOf(side), ...side.processes.flatMap(({ bindings }) => bindings)]
        .filter(({ slot }) => links.every((link) => link[end].slot !== slot))
        .map(({ variable }) => variable.name);
    return {
      kept: namesOf(kept),
      reset: namesOf(links.filter((link) => !kept.includes(link))),
      redefined: namesOf(redefined.filter((link) => !this.isLoaded(...link))),
      redefinedOnDisk: namesOf(loadedAs('Persistent')),
      redefinedInReplicas: namesOf(loadedAs('Replicated')),
      renamed: namesOf(this.renamed.filter(([, to]) => links.every((link) => link[1].slot !== to.slot))),
      added: unlinked(later, 1),
      removed: unlinked(earlier, 0),
    };
  }

  /** The endpoints and inputs to which the new model adds nothing, once the earlier one has used them up. */
  get exhaustibleNames(): readonly string[] {
    const leftIn = ({ initial }: Release, { slot, arity }: Binding): number => {
      const [[, model] = []] = elementsOf(initial[0]?.[slot] as Value, arity);
      return model instanceof TlaRecord ? Number(model.get('left')) : NaN;
    };
    return this.links
      .filter(([, to]) => this.settingsOf(to, this.later) !== undefined)
      .filter(([from, to]) => leftIn(this.later, to) <= leftIn(this.earlier, from))
      .map(([, to]) => to.variable.name);
  }

  /** The stored variables that keep their data only if both programs give them one name, which the specs do not show. */
  get assumedNames(): readonly string[] {
    return this.links.flatMap(([from, to]) =>
      copiesOf(this.later, to).flatMap(({ name, defaultName }) => {
        const isKnown = copiesOf(this.earlier, from).every(
          (old) => old.defaultName === (name ?? defaultName),
        );
        return isKnown ? [] : to.variable.name;
      }),
    );
  }

  /** The new initial states that can follow a behaviour from `first`. A choice that both specs offer is not made twice. */
  startsAfter(first: SlotValues): readonly SlotValues[] {
    const { earlier, later, starts } = this;
    if (!starts.has(first)) {
      const common = this.links.filter(([from, to]) => occurs(first[from.slot], later, to));
      const agreeing = later.initial.filter((fresh) =>
        common.every(
          ([from, { slot }]) =>
            sameValue(first[from.slot] as Value, fresh[slot] as Value) || !occurs(fresh[slot], earlier, from),
        ),
      );
      starts.set(first, agreeing.length > 0 ? agreeing : later.initial);
    }
    return starts.get(first) as readonly SlotValues[];
  }

  /** The new initial state `fresh` with the variables of `state`, whose behaviour began in `first`. */
  carried(state: SlotValues, first: SlotValues, fresh: SlotValues): Value[] {
    const next = fresh.slice();
    for (const [{ slot }, to] of this.links)
      next[to.slot] = this.merged(
        to,
        to.arity,
        state[slot] as Value,
        first[slot] as Value,
        fresh[to.slot] as Value,
      );
    return next;
  }

  /** Gives each persistent variable in `next` the value that its nodes find. Tells which copies they find on a disk. */
  load(
    next: Value[],
    { values, written }: { readonly values: SlotValues; readonly written: Written },
    fresh: SlotValues,
  ): Written {
    const { earlier, later } = this;
    const isFound = (to: StoredCopy): boolean =>
      earlier.copies.some(
        (from, number) =>
          written[number] === true &&
          this.slotAfter(from.binding.slot) === to.binding.slot &&
          mayContinue(from, to),
      );
    for (const [from, to] of this.links.filter((link) => this.isLoaded(...link))) {
      const copies = copiesOf(later, to);
      const whole = (copies.some(isFound) ? values[from.slot] : fresh[to.slot]) as Value;
      const elementsIn = (copy: StoredCopy): readonly (readonly [Value, Value | undefined])[] => {
        const [state, slot] = isFound(copy) ? [values, from.slot] : [fresh, to.slot];
        return (copy.keys ?? []).map((index) => [index, partIn(state, { slot, index })]);
      };
      // The domain of a variable that is used as `x[self]` is on no disk.
      const rest = copies.some(({ isOwnElement }) => isOwnElement) ? (next[to.slot] as Value) : whole;
      const changes = copies.flatMap(elementsIn);
      next[to.slot] = changes.length === 0 ? rest : withElements(rest, changes);
    }
    return later.copies.map(isFound);
  }

  private isLoaded(from: Binding, to: Binding): boolean {
    const isPersistent = ({ model }: StoredCopy): boolean => model === 'Persistent' || model === 'Replicated';
    return copiesOf(this.earlier, from).some(isPersistent) && copiesOf(this.later, to).some(isPersistent);
  }

  /** The parts that the earlier program had only in memory are lost, even if the new one stores them. */
  forget(next: Value[], fresh: SlotValues): void {
    for (const { slot, index } of this.earlier.model.crashes?.allNodes.flatMap(({ volatile }) => volatile) ??
      []) {
      const [, to] = this.links.find(([from]) => from.slot === slot) ?? [];
      if (to !== undefined) setPart(next, { slot: to.slot, index }, partIn(fresh, { slot: to.slot, index }));
    }
  }

  private merged(to: Binding, arity: number, value: Value, first: Value, fresh: Value): Value {
    if (sameValue(first, fresh)) return value;
    if (to.macro === 'Immutable') return fresh;
    if (arity > 0 && isFunctionLike(value) && isFunctionLike(first) && isFunctionLike(fresh))
      return makeFunctionFromEntries(
        elements(domain(fresh)).map((key) => {
          const old = value.get(key);
          const now = fresh.get(key) as Value;
          return [key, old === undefined ? now : this.merged(to, arity - 1, old, first.get(key) ?? now, now)];
        }),
      );
    const names = this.settingsOf(to, this.later);
    if (names === undefined) return value;
    const [old, before, now] = [value, first, fresh].map((each) =>
      each instanceof TlaRecord ? fieldsOf(each) : {},
    ) as [Fields, Fields, Fields];
    if ('effects' in before !== 'effects' in now)
      throw new DeploymentProblem(
        (
          this.later.processes.find(({ bindings }) =>
            bindings.some(({ slot }) => slot === to.slot),
          ) as Process
        ).declaration.span,
        `Only one of the two specs records the effects of the task ${to.name}.`,
        'Create it alike in both. That changes the model, and not the program.',
      );
    const fields = Object.fromEntries([
      ...Object.entries(old).filter(([name]) => !names.includes(name)),
      ...Object.entries(now).filter(([name]) => names.includes(name)),
    ]);
    // The calls and the time that are used up stay so.
    if ('left' in old)
      fields['left'] = Math.max(0, Number(now['left']) - Number(before['left']) + Number(old['left']));
    if ('end' in old) fields['end'] = Math.max(Number(now['end']), Number(old['now']));
    return makeRecordFromObject(fields);
  }
}

type Fields = Record<string, Value>;

function copiesOf({ copies }: Release, { slot }: Binding): readonly StoredCopy[] {
  return copies.filter(({ binding }) => binding.slot === slot);
}

/** True if the variable has the value in an initial state. */
function occurs(value: Value | undefined, { initial }: Release, { slot }: Binding): boolean {
  return initial.some((state) => sameValue(state[slot] as Value, value as Value));
}

function globalsOf({ model, processes }: Release): readonly Binding[] {
  const { globals, bySymbol, variables } = model.parts.layout;
  const bindings = processes.flatMap((process) => process.bindings);
  return [
    ...globals.map(({ symbol }) => bySymbol.get(symbol) as ModelVariable),
    ...variables.filter(({ isBeside }) => isBeside),
  ].map((variable) => {
    const own = bindings.filter((binding) => binding.variable === variable);
    const { arity = 0, macro } = own.find((binding) => binding.macro !== undefined) ?? own[0] ?? {};
    return { name: variable.name, variable, slot: slotOf(variable, 0), arity, macro };
  });
}
