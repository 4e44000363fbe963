/**
 * A check never loads the user's module, because its code may do anything. But the planner refuses a spec without the
 * function of each task, and without a resource for each parameter that a node cannot bind. So a rehearsal
 * (running/rehearsal.ts) gets a module that has just these, and whose code never runs.
 */
import { bindableModelOf } from '../../../catalogue/resource-models.ts';
import type { CompiledMapping, MPCalArchetype } from '../../kernel/archetype.ts';
import { Resource } from '../../kernel/index.ts';
import type { Layer } from './settings.ts';

/**
 * The layer that takes the place of the user's module. As in a real one, an entry applies to all instances of its archetype.
 * @param leaveOut The names of the process declarations that do not run.
 */
export function unseenModuleOf({ module }: MPCalArchetype, leaveOut: readonly string[]): Layer {
  const processes = (module.system?.().processes ?? []).filter(({ name }) => !leaveOut.includes(name));
  const archetypes: Record<string, { readonly params: Record<string, unknown> }> = {};
  for (const { archetype, mappings } of processes) {
    const { params } = (archetypes[archetype] ??= { params: {} });
    for (const [name, mapping] of Object.entries(mappings)) params[name] ??= codeFor(mapping);
  }
  return { data: { archetypes }, placeOf: () => 'your module' };
}

/** Undefined if the parameter needs no code. */
function codeFor(mapping: CompiledMapping): unknown {
  const model = bindableModelOf(mapping);
  if (model === undefined || mapping.obstacle !== undefined) return { create: () => new UnseenResource() };
  return model === 'Task' ? unseenWork : undefined;
}

/** One function for all tasks, because the processes that share a task must give it the same. */
function unseenWork(): void {}

/** It does not say which models it satisfies, so a node accepts it for any. */
class UnseenResource extends Resource {
  override commit(): void {}

  override abort(): void {}
}
