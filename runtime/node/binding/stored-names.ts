/**
 * A stored or replicated resource needs a name, by which it finds its data after a restart. Unless the host gives one,
 * the node derives it from the spec:
 *
 * | the parameter is given | default name |
 * | --- | --- |
 * | the global variable `disk` | `disk` |
 * | `disk[self]`, and the process has the node's id | `disk` |
 * | `disk[self]`, and the process has its own id, 2 | `disk[2]` |
 * | an expression, for `store` of `AServer` | `AServer.store` |
 *
 * Users' data are stored under these names, so the rules must never change.
 */
import { ContextConfigError } from '../../kernel/index.ts';
import type { DurableStore } from '../../kernel/index.ts';
import { sameValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { settleMeaning, storedMeaning } from '../inventory.ts';
import { isAddress } from '../peers.ts';
import type { Plan, Start } from './plan.ts';

/** The name without any index. */
const stemOf = ({ archetype }: Pick<Start, 'archetype'>, { parameter, mapping }: Plan): string =>
  mapping.variable ?? `${archetype.name}.${parameter}`;

/** True if each process has its own value. */
const isPrivate = ({ mapping }: Plan): boolean =>
  mapping.variable === undefined || mapping.isOwnElement === true;

/** True if the default name ends with the id of the process. The node's own id is left out, as it may be an address that changes. */
export function isNamedByProcess({ iface }: Pick<Start, 'iface'>, plan: Plan, node: Value): boolean {
  return isPrivate(plan) && !sameValue(iface.self, node);
}

export function defaultName(start: Pick<Start, 'archetype' | 'iface'>, plan: Plan, node: Value): string {
  const suffix = isNamedByProcess(start, plan, node) ? `[${toTlaString(start.iface.self)}]` : '';
  const isKeyed = plan.index !== undefined && plan.mapping.isOwnElement !== true;
  return stemOf(start, plan) + suffix + (isKeyed ? `[${toTlaString(plan.index)}]` : '');
}

/**
 * Stores in the inventory what a default name stands for, and rejects if it stood for something else. A small edit of a
 * spec can turn `disk[self]` into a whole function, and the old value would then be misread.
 */
export async function registerName(
  store: DurableStore,
  start: Start,
  plan: Plan,
  node: Value,
): Promise<void> {
  const stem = stemOf(start, plan);
  const part = plan.mapping.isOwnElement === true ? `${stem}[self]` : stem;
  const owner = isPrivate(plan) && !isAddress(node) ? ` on node ${toTlaString(node)}` : '';
  const meaning = `${part} of ${start.archetype.module.name}${owner} via ${plan.model}`;
  const earlier = await settleMeaning(store, stem, meaning);
  if (earlier === meaning) return;
  const hasSameForm = earlier.startsWith(`${part} of `) && earlier.endsWith(` via ${plan.model}`);
  const remedy = hasSameForm
    ? 'Give it the option name: a stored name to read those data, or a new one to start from the initial value.'
    : 'It cannot read those data as they are, even with the option name. Keep the variable as it was, and let a step copy it to a new one. Or rename it, to start from the initial value.';
  throw new ContextConfigError(
    `${plan.mapping.place}: the storage holds ${earlier}, but ${plan.parameter} is now ${meaning}. ${remedy}`,
  );
}

/**
 * Each kind of resource has its own records, so the option `name` cannot hand a persistent variable to a replica. That is
 * no refusal, because the program may have run like this for long.
 */
export async function otherModelWarning(
  store: DurableStore,
  plan: Plan,
  name: string,
): Promise<Error | undefined> {
  const earlier = await storedMeaning(store, name.replace(/\[.*\]$/su, ''));
  if (earlier === undefined || earlier.endsWith(` via ${plan.model}`)) return undefined;
  return new ContextConfigError(
    `${plan.mapping.place}: the storage holds ${earlier}, but ${plan.parameter} is now mapped via ${plan.model}, and does not read those data. ` +
      'To keep them, map the variable as before, and let a step copy it to a new one.',
  );
}
