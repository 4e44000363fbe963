/**
 * The variables that nodes keep on their disks. A node finds such a variable by its name, and loads it whole. It stores
 * nothing until a step changes the value, so the next program may still start from its own initial value.
 */
import {
  TlaRecord,
  domain,
  elements,
  isFunctionLike,
  makeFunctionFromEntries,
  sameValue,
  toTlaString,
} from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { partIn } from '../model/internals.ts';
import type { SlotValues } from '../model/internals.ts';
import { elementsOf } from '../model/machine/callers.ts';
import type { Placement, Resource } from '../model/machine/placement.ts';
import { optionOf } from '../model/machine/resource-options.ts';
import { withAnyResource } from '../model/plan/program-plan.ts';
import type { Binding, Process } from './processes.ts';
import type { Release } from './release.ts';

/** The resources that have the option `name`. */
const namedModels: readonly unknown[] = ['Persistent', 'PersistentLog', 'Replicated', 'Crdt'];

/** A variable as one node stores it. The replicas of a variable count as one copy. */
export interface StoredCopy {
  readonly binding: Binding;
  readonly model: string;
  /** The ids of the processes that use it. */
  readonly users: readonly Value[];
  /** The elements that are current in this copy. Undefined stands for the whole variable. */
  readonly keys: readonly Value[] | undefined;
  /** The node stores only the element at `self`. */
  readonly isOwnElement: boolean;
  /** Its name on the disk, without an index. Undefined if the host creates the resource, and so chooses the name. */
  readonly name: string | undefined;
  /** Its name unless the settings give one. See runtime/node/binding/stored-names.ts. */
  readonly defaultName: string;
  /** True if neither the settings nor the host name it. The node then remembers what the name stands for. */
  readonly isNamedByNode: boolean;
}

/** By copy, true if it is on a disk. */
export type Written = readonly boolean[];

export function storedCopiesOf(release: Release): readonly StoredCopy[] {
  const { placement } = release.model;
  if (placement === undefined) return [];
  const uses = placement.resources.flatMap((resource) => useOf(resource, placement, release) ?? []);
  const bySlot = Map.groupBy(uses, ({ binding }) => binding.slot);
  return [...bySlot.values()].flatMap((all): readonly StoredCopy[] => {
    if (all.some(({ isOwnElement }) => isOwnElement)) return all;
    const byNode = [...Map.groupBy(all, ({ node }) => node).values()];
    const isSplit = byNode.length > 1 && all.every(({ keys }) => keys !== undefined);
    return (isSplit ? byNode : [all]).map((group) => ({
      ...(group[0] as StoredCopy),
      users: group.flatMap(({ users }) => users),
      keys: isSplit ? group.flatMap(({ keys = [] }) => keys) : undefined,
    }));
  });
}

/** Undefined unless the resource is stored under a name. */
function useOf(
  resource: Resource,
  placement: Placement,
  release: Release,
): (StoredCopy & { readonly node: string | undefined }) | undefined {
  const { process: number, parameter, indices } = resource;
  const { nodes, nodeNames } = placement;
  const { model, mapping } = withAnyResource({ ...parameter, elements: undefined });
  const process = release.processes[number] as Process;
  const binding = process.bindings.find(({ name }) => name === parameter.parameter.name);
  if (model === undefined || !namedModels.includes(model) || binding === undefined) return undefined;
  const node = nodeNames[nodes.findIndex((processes) => processes.includes(number))];
  const name = optionOf('storedName', resource, placement);
  const defaultName = mapping.variable ?? parameter.name;
  const isOfHost = parameter.model === undefined || (process.isDurable && release.isInstance(process));
  return {
    binding,
    model,
    node,
    users: [process.self],
    keys: indices,
    isOwnElement: mapping.isOwnElement === true,
    name: name?.replace(/\[.*\]$/su, '') ?? (isOfHost ? undefined : defaultName),
    defaultName,
    isNamedByNode: name === undefined && !isOfHost,
  };
}

/** What decides whether a CRDT gets its stored state. */
interface CrdtKind {
  readonly type: Value | undefined;
  readonly isDurable: boolean;
}

/** Also true if neither variable is a CRDT. */
export function isSameCrdtKind(a: CrdtKind | undefined, b: CrdtKind | undefined): boolean {
  return a?.type === b?.type && a?.isDurable === b?.isDurable;
}

/** Undefined unless the variable has the built-in model of a CRDT. */
export function crdtKindOf({ initial }: Release, { macro, slot, arity }: Binding): CrdtKind | undefined {
  if (macro !== 'Crdt') return undefined;
  const [[, crdt] = []] = elementsOf(initial[0]?.[slot] as Value, arity);
  return crdt instanceof TlaRecord
    ? { type: crdt.get('type'), isDurable: crdt.get('durable') === true }
    : undefined;
}

/** True if a node that opens `to` can find the data of `from`. Each kind of resource finds only its own records. */
export function mayContinue(from: StoredCopy, to: StoredCopy): boolean {
  return from.model === to.model && mayShareName(from, to);
}

/** True if both can have one name on one disk. An unknown name may be any. */
export function mayShareName(from: StoredCopy, to: StoredCopy): boolean {
  const isGlobal = (copy: StoredCopy): boolean =>
    copy.keys === undefined && copy.binding.variable.place.kind !== 'own';
  return (
    (from.name === undefined || to.name === undefined || from.name === to.name) &&
    ((isGlobal(from) && isGlobal(to)) || haveCommonUser(from, to))
  );
}

export function haveCommonUser(from: StoredCopy, to: StoredCopy): boolean {
  return from.users.some((id) => includes(to.users, id));
}

export function haveSameUsers(from: StoredCopy, to: StoredCopy): boolean {
  return from.users.every((id) => includes(to.users, id)) && to.users.every((id) => includes(from.users, id));
}

/** Adds the copies that differ from the initial state `first`. They stay on the disk, even if a step changes them back. */
export function writtenIn(
  copies: readonly StoredCopy[],
  before: Written,
  first: SlotValues,
  values: () => SlotValues,
): Written {
  if (copies.every((_, number) => before[number])) return before;
  const state = values();
  return copies.map(
    ({ binding: { slot }, keys = [undefined], model }, number) =>
      before[number] === true ||
      // The replicas' own protocol may store the initial value at any time.
      model === 'Replicated' ||
      keys.some((index) => {
        const [now, initial] = [state, first].map((each) => partIn(each, { slot, index }));
        return now === undefined || initial === undefined ? now !== initial : !sameValue(now, initial);
      }),
  );
}

/** The function `whole`, with these elements. An element without a value is removed. */
export function withElements(whole: Value, changes: readonly (readonly [Value, Value | undefined])[]): Value {
  if (!isFunctionLike(whole)) return whole;
  const entries = [...elements(domain(whole)).map((key) => [key, whole.get(key)] as const), ...changes];
  const last = new Map(entries.map((entry) => [toTlaString(entry[0]), entry]));
  return makeFunctionFromEntries(
    [...last.values()].flatMap(([key, value]) => (value === undefined ? [] : [[key, value] as const])),
  );
}

function includes(values: readonly Value[], value: Value): boolean {
  return values.some((each) => sameValue(each, value));
}
