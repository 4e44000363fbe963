/** Reads the parts of the settings that the checker and validation need too. They need no compiled module. */
import type { ListedNode } from '../../../catalogue/placement.ts';
import { modelTraits } from '../../../catalogue/resource-models.ts';
import type { BindableModel, Claim } from '../../../catalogue/resource-models.ts';
import { isPlainObject } from '../../tla/host/plain.ts';
import { requireAmong } from '../refusal.ts';
import type { Setting, Settings } from './settings.ts';

export interface ClaimWithOptions extends Claim {
  /** The default `params` of each parameter that it applies to. */
  readonly options: Readonly<Record<string, unknown>>;
}

/** Throws a Refusal. */
export function claimsIn(settings: Settings): readonly ClaimWithOptions[] {
  return settings.entries('macros').map(([subject, { value, place }]) => {
    const { via, ...options } = isPlainObject(value) ? value : { via: value };
    requireAmong(
      String(via),
      Object.keys(modelTraits),
      'built-in macro that a node has a resource for',
      place,
    );
    return { subject, model: via as BindableModel, place, options };
  });
}

/** Throws a Refusal for the first claim whose subject is none of `claimable`. */
export function requireClaimable(claims: readonly Claim[], claimable: readonly string[]): void {
  const what = 'macro of your own that an instance uses, and no variable or parameter without a built-in one';
  for (const { subject, place } of claims) requireAmong(subject, claimable, what, place, { mayRemove: true });
}

/** Throws a Refusal if an archetype's setting `durable` has an unknown key. */
export function requireKeysOfDurable(durable: Setting | undefined): void {
  if (durable === undefined || !isPlainObject(durable.value)) return;
  for (const key of Object.keys(durable.value))
    requireAmong(key, ['version', 'migrate'], 'key of durable', durable.place);
}

export function listedNodesIn(settings: Settings): readonly ListedNode[] {
  return settings.entries('nodes').map(([name, { place }]) => {
    const listed = settings.get<readonly unknown[]>('nodes', name, 'processes');
    return { name, processes: listed?.value.map(String), place: listed?.place ?? place };
  });
}

/** The names of the durable archetypes. */
export function durableIn(settings: Settings): readonly string[] {
  const names = settings.entries('archetypes').map(([name]) => name);
  return names.filter((name) => (settings.get('archetypes', name, 'durable')?.value ?? false) !== false);
}
