/**
 * A host without a type check can misspell an option, and an ignored `durable` would lose data in silence. These are
 * the rules for the options that the node reads itself, or for which it supplies defaults. Each resource checks its
 * own.
 */
import { ContextConfigError } from '../kernel/index.ts';
import type { Environment } from '../kernel/index.ts';
import { bindingRules, checkContextOptions } from '../kernel/setup/options.ts';
import { linkedArchetypes } from '../kernel/setup/typed-bindings.ts';
import { faultText, optionFaults, rule, watchful } from '../option-faults.ts';
import type { Policy, Rules } from '../option-faults.ts';
import { durableStateRules } from '../resources/durable/durable-state.ts';
import { mailboxesRules } from '../resources/mailboxes/mailboxes.ts';
import type { StartArguments } from './binding/binder.ts';
import type { DurableOptions, NodeCrdtOptions, RunOptions } from './node.ts';

export const nodeMailboxesRules: typeof mailboxesRules = { ...mailboxesRules, hub: true, local: true };

export const crdtRules: Rules<NodeCrdtOptions> = {
  peers: rule.vital,
  self: rule.vital,
  durable: rule.durability,
  lingerMilliseconds: true,
};

/** For a factory that the host has written. It may take any other bindings, so only the node's options are checked. */
const ownRules: Rules<RunOptions> = { durable: rule.durability, waive: { resembles: rule.isNames } };
const runRules: Rules<RunOptions & StartArguments> = { ...bindingRules, ...ownRules };
const runPolicy: Policy = {
  nearMisses: 'refuse',
  strays: { version: 'Write durable: { version }.', migrate: 'Write durable: { migrate }.' },
};
const durableRules: Rules<DurableOptions> = { name: rule.vital, ...durableStateRules };

/**
 * Checks the arguments of `run` or `start`. Throws a ContextConfigError, before anything is opened or stored.
 * @param owner The method's name in messages, such as `node.run`.
 */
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
    // Both messages give the stored name. Correcting a misspelt `name` would otherwise leave the old state behind.
    if (fault.isRefused)
      throw new ContextConfigError(
        `${text} If this program has run before, the state is stored as "${name}".`,
      );
    environment.warn?.(
      new ContextConfigError(`${text} It is ignored, and the state is stored as "${name}".`),
    );
  }
}
