/**
 * Tells the data that were stored before the logs begin from those that the run itself has stored.
 *
 * Every context logs the values that it finds on disk. Only the earliest are news to the spec, and go into its initial
 * state. A value that is found after a restart must follow from the logged events, and taking it as given would hide a
 * lost write.
 *
 * Nodes may each have a copy of a whole variable, and use different elements of it. So a node's first copy is kept too,
 * and restarts/entry-states.ts takes from it only the elements that no other node uses.
 */
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { History } from '../logs/history.ts';
import type { LoggedAccess, LoggedContext, LoggedStart } from '../logs/log.ts';
import type { Sharing } from './sharing.ts';

/** For each context, `recovered` and `found` with only the earlier data. `histories` must be sorted by time. */
export function earlierData(
  histories: readonly History[],
  sharing: Sharing,
): ReadonlyMap<LoggedContext, Pick<LoggedStart, 'recovered' | 'found'>> {
  /** For each node and variable, whether the first context that had it on disk found data there. */
  const hadData = new Map<string, boolean>();
  /** For each variable and each of its elements, the boot that has used it first. */
  const firstBoots = new Map<string, string>();
  const taken = new Set<string>();
  /** For each value that was kept, the nodes whose copies were. */
  const copyHolders = new Map<string, Set<number | undefined>>();
  const firstBootsOfNodes = new Map<number | undefined, string>();
  return new Map(
    histories.map(({ context, start, starts, node, events }) => {
      const variableOf = (name: string): string => sharing.identityOf(context, name);
      const keyOf = ({ variable, indices }: LoggedAccess, depth: number): string =>
        [variableOf(variable), ...indices.slice(0, depth).map((index) => toTlaString(index))].join(' ');
      const isEarlier = (name: string): boolean => hadData.get(`${node} ${variableOf(name)}`) === true;
      // A replica has a disk too, but not in the batches of the section.
      const replicated = [...(start?.resources ?? [])].flatMap(([name, [first]]) =>
        first?.replicas === undefined ? [] : `${context.archetype}.${name}`,
      );
      for (const name of [...(start?.stored ?? []), ...replicated])
        if (!hadData.has(`${node} ${variableOf(name)}`))
          hadData.set(`${node} ${variableOf(name)}`, start?.recovered?.includes(name) === true);
      if (!firstBootsOfNodes.has(node)) firstBootsOfNodes.set(node, context.boot);
      const mayHaveCopy =
        node !== undefined && start?.stay === undefined && firstBootsOfNodes.get(node) === context.boot;
      const found = starts
        .flatMap((each) => each.found ?? [])
        .filter((access) => {
          const key = keyOf(access, Infinity);
          const isFirst = !taken.has(key) && (firstBoots.get(key) ?? context.boot) === context.boot;
          const holders = copyHolders.get(key);
          const isWhole = access.indices.length === 0 && !replicated.includes(access.variable);
          const isCopy = mayHaveCopy && isWhole && holders?.has(node) === false;
          taken.add(key);
          const isKept = (isFirst || isCopy) && isEarlier(access.variable);
          if (isKept) copyHolders.set(key, (holders ?? new Set<number | undefined>()).add(node));
          return isKept;
        });
      const recovered = start?.recovered?.filter(isEarlier);
      for (const { accesses } of start?.stored?.some(isEarlier) === true ? events : [])
        for (const access of accesses.filter(({ variable }) => isEarlier(variable)))
          for (let depth = 0; depth <= access.indices.length; depth += 1)
            if (!firstBoots.has(keyOf(access, depth))) firstBoots.set(keyOf(access, depth), context.boot);
      return [context, { recovered, found }];
    }),
  );
}
