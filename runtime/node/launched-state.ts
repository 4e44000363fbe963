/**
 * `mpcal-ts run` stores a durable archetype under the title of its process, such as `ATill("front")`, and a host
 * program by default under `main`. So a host that takes over the data of `run` would find no state, and begin at the
 * first label as if it had resumed. This file has that title, and the test that stops such a host.
 */
import { StoredStateError } from '../kernel/index.ts';
import type { DurableStore, Environment } from '../kernel/index.ts';
import { linkedArchetypes } from '../kernel/setup/typed-bindings.ts';
import { boundValue } from '../kernel/setup/binding.ts';
import { directoryOf } from '../resources/durable/directory-size.ts';
import { hasStateHome } from '../resources/durable/durable-state.ts';
import { toTlaString } from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';

/** The launcher's name for a process. Users' data are stored under it, so its form must never change. */
export function titleOf(archetype: string, self: Value): string {
  return `${archetype}(${toTlaString(self)})`;
}

/**
 * Call it before a durable archetype starts without a stored state. Rejects with a StoredStateError if the launcher has
 * stored that process. A host that has chosen a name may want a second state, so it only gets a warning.
 * @param name The option `name`, if the host has given it.
 */
export async function requireNoLaunchedState(
  { store, environment }: { readonly store: DurableStore | undefined; readonly environment: Environment },
  factory: object,
  self: unknown,
  name: string | undefined,
): Promise<void> {
  const archetype = linkedArchetypes.get(factory);
  if (archetype === undefined || store === undefined) return;
  const title = titleOf(archetype.name, boundValue(archetype, 'self', self as Plain));
  if (name === title || !(await hasStateHome(store, title))) return;
  const problem = new StoredStateError(
    `${archetype.name} does not resume the state that mpcal-ts run has stored in ${directoryOf(store.storage) ?? 'these data'}:`,
    [`it is stored under the name ${title}, but this program uses the name ${name ?? 'main'}`],
    `To resume it, pass durable: { name: ${JSON.stringify(title)} }.` +
      (name === undefined ? ' To start from the initial values, pass durable: { name: "main" }.' : ''),
  );
  if (name === undefined) throw problem;
  environment.warn?.(problem);
}
