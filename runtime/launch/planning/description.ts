/**
 * A check is worth little if it explores another program than the one that runs. So one file of settings describes the
 * program, and `run`, the checker and validation all read it through these functions. They give the nodes, the durable
 * archetypes, and the *claims*. A claim says which built-in resource stands behind a mapping macro of the user's:
 *
 *     macros: { ReliableFIFOLink: TcpMailbox }
 *
 * Nothing here needs a compiled module, because the claims are an input of the compiler.
 */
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

/** The names of the process declarations that do not run. */
export function leftOutIn(settings: Settings): readonly string[] {
  return settings.get<readonly string[]>('leaveOut')?.value ?? [];
}

/** The entries of `macros`. Throws a Refusal if one names no built-in macro. */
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

/** The entries of `nodes`, as catalogue/placement.ts takes them. */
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
