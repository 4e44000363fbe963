/** The options of a node's methods, where the node itself reads them or supplies defaults. */
import { ContextConfigError } from '../kernel/index.ts';
import type { Environment } from '../kernel/index.ts';
import { bindingRules, checkContextOptions } from '../kernel/options.ts';
import { linkedArchetypes } from '../kernel/typed-bindings.ts';
import { faultText, optionFaults, rule, watchful } from '../option-faults.ts';
import type { Policy, Rules } from '../option-faults.ts';
import { durableStateRules } from '../resources/durable/durable-state.ts';
import { mailboxesRules } from '../resources/mailboxes/mailboxes.ts';
import type { Given } from './binding/binder.ts';
import type { DurableOptions, NodeCrdtOptions, RunOptions } from './node.ts';

export const nodeMailboxesRules: typeof mailboxesRules = { ...mailboxesRules, hub: true, local: true };

export const crdtRules: Rules<NodeCrdtOptions> = {
  peers: rule.vital,
  self: rule.vital,
  durable: rule.durability,
  lingerMilliseconds: true,
};

/** A factory of the host's own may take any other bindings. */
const ownRules: Rules<RunOptions> = { durable: rule.durability, waive: { resembles: rule.isNames } };
const runRules: Rules<RunOptions & Given> = { ...bindingRules, ...ownRules };
const runPolicy: Policy = {
  nearMisses: 'refuse',
  strays: { version: 'Write durable: { version }.', migrate: 'Write durable: { migrate }.' },
};
const durableRules: Rules<DurableOptions> = { name: rule.vital, ...durableStateRules };

/** Throws a ContextConfigError, before anything is opened or stored. */
export function checkStart(
  owner: string,
  factory: object,
  given: RunOptions,
  environment: Environment,
): void {
  if (typeof factory !== 'function')
    throw new ContextConfigError(
      `${owner} takes a generated factory, such as newAServer, and then its bindings`,
    );
  checkContextOptions(
    owner,
    given,
    linkedArchetypes.has(factory) ? runRules : ownRules,
    runPolicy,
    environment,
  );
  const { durable = false } = given;
  if (typeof durable === 'boolean') return;
  if (durable === null) throw new ContextConfigError(`${owner}: durable is null. Write true or false.`);
  const name = durable.name ?? 'main';
  for (const fault of optionFaults(durable, durableRules, watchful, 'durable.')) {
    const text = faultText(fault);
    // Correcting the name of a program that has run would leave its state behind.
    if (fault.isRefused)
      throw new ContextConfigError(
        `${text} If this program has run before, the state is stored as "${name}".`,
      );
    environment.warn?.(
      new ContextConfigError(`${text} It is ignored, and the state is stored as "${name}".`),
    );
  }
}
