/**
 * A check proves nothing about constants that break the spec's ASSUMEs. A strict node refuses those when it starts a
 * process, but by then the nodes have been forked and their directories created. So the planner runs the kernel's audit
 * early, and words the refusal for the settings.
 *
 * No resource exists yet, so only the constants are judged here. The node compares the resources with the check.
 */
import { Audit } from '../../kernel/assumptions/audit.ts';
import { bindConstants } from '../../kernel/setup/binding.ts';
import { settingsOf } from '../../kernel/config.ts';
import {
  ensureArchetypeValueParam,
  nodeEnvironment,
  Scheduler,
  withAssumptions,
} from '../../kernel/index.ts';
import type { MPCalArchetype } from '../../kernel/index.ts';
import { constantConfigs } from '../../kernel/setup/typed-bindings.ts';
import { orRefuse, Refusal } from '../refusal.ts';
import type { BoundProcess, PlanningContext } from './parameters.ts';
import { constantRemedy } from './placement.ts';
import type { Settings } from './settings.ts';

/**
 * The `waive` of one archetype's start. The settings have one list for all archetypes, and name a parameter with its
 * owner. So `[Small, A.net, B.net]` gives `Small` and `net` for `A`.
 */
export function waiversOf({ name, module }: MPCalArchetype, settings: Settings): string[] {
  return (settings.get<readonly string[]>('waive')?.value ?? []).flatMap((key) => {
    const [, owner, parameter = ''] = /^(\w+)\.(\w+)$/.exec(key) ?? [];
    if (owner === name) return parameter;
    return module.system?.().processes.some(({ archetype }) => archetype === owner) ? [] : key;
  });
}

/** Throws a Refusal where a strict node would refuse the constants of a process. */
export function requireAssumptions(
  { archetype, declaration, self, values }: BoundProcess,
  { settings, constants }: PlanningContext,
): void {
  const { module, optionalConstantNames: optional = module.optionalConstantNames ?? [] } = archetype;
  const missing = [...module.constantNames, ...module.constantOperatorNames].filter(
    (name) => !optional.includes(name) && (constants[name] ?? module.defaultOperators?.[name]) === undefined,
  );
  const [first] = missing;
  if (first !== undefined) {
    const remedy = module.constantOperatorNames.includes(first)
      ? `Give it a function in your module: export const constants = { ${first}: (...args) => result };`
      : constantRemedy;
    throw new Refusal(
      `${declaration.place}: ${archetype.name} needs a value for ${missing.join(', ')}. ${remedy}`,
    );
  }
  const given = settingsOf([
    ...constantConfigs(constants),
    ...Object.entries(values).map(([name, value]) => ensureArchetypeValueParam(name, value)),
    withAssumptions({ waive: waiversOf(archetype, settings) }),
  ]);
  const iface = { ...bindConstants(archetype, given), self, memo: [] };
  // The node itself warns of what is unchecked.
  const silent = new Scheduler({ ...nodeEnvironment(), warn: () => undefined });
  const audit = orRefuse(
    settings.get('waive')?.place ?? declaration.place,
    () => new Audit(archetype, iface as never, given, silent),
  );
  const broken = audit.assumptions
    .filter(({ status }) => status === 'broken')
    .map(
      ({ place, subject, reason, key }) =>
        `${place}: the run would break ${subject}: ${reason}.\n  Correct the constants. To accept the risk, add waive: [${JSON.stringify(key)}] to the file of --settings.`,
    );
  if (broken.length > 0) throw new Refusal(broken.join('\n'), 10);
}
