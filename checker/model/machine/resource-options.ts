/** Finds the options that the settings give to one resource, in the order of precedence that `run` has. */
import { claimFor } from '../../../compiler/internals.ts';
import type { ResourceSettings } from '../../config/index.ts';
import type { Placement, Resource } from './placement.ts';

/** The `params` of a node replace those of the archetype, and either win over the options of a claim. */
export function optionOf<Name extends keyof ResourceSettings>(
  name: Name,
  { process, parameter }: Resource,
  { nodes, nodeNames, settings }: Placement,
): ResourceSettings[Name] | undefined {
  const node = nodeNames[nodes.findIndex((processes) => processes.includes(process))];
  const given = settings?.parameters.filter((one) => one.name === parameter.parameter.name) ?? [];
  const setting =
    given.find(({ section, owner }) => section === 'nodes' && owner === node) ??
    given.find(({ section, owner }) => section === 'archetypes' && owner === parameter.instance.archetype);
  return setting?.[name] ?? claimFor(settings?.claims ?? [], parameter.name, parameter.mapping)?.[name];
}
