/** A persistent or replicated variable whose value comes from the disk, and so perhaps from an earlier spec. */
import type { Resource } from '../../kernel/index.ts';
import { PersistentVariable } from '../../resources/durable/persistent-variable.ts';
import { ReplicatedVariable } from '../../resources/replicated/replicated-variable.ts';
import { toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { initialAt } from './plan.ts';
import type { Plan, Start } from './plan.ts';

/** If the parameter is `x[self]`, the name and the values are those of that element. */
export interface FoundVariable {
  /** Such as `counts` or `counts[3]`. */
  readonly name: string;
  readonly value: Value;
  readonly initial: Value;
  /** The number of indices with which the archetype reaches an element of `value`. */
  readonly arity: number;
  readonly isReplica: boolean;
}

/** Undefined for any other resource, and for a variable that was never stored. */
export function foundOnDisk({ iface }: Start, plan: Plan, resource: Resource): FoundVariable | undefined {
  const isReplica = resource instanceof ReplicatedVariable;
  if (!isReplica && !(resource instanceof PersistentVariable)) return undefined;
  if (!resource.wasOnDisk) return undefined;
  const { variable = plan.parameter, arity = 0, isOwnElement = false } = plan.mapping;
  return {
    name: isOwnElement ? `${variable}[${toTlaString(iface.self)}]` : variable,
    value: resource.value,
    initial: initialAt(plan, []),
    arity: isOwnElement ? arity - 1 : arity,
    isReplica,
  };
}
