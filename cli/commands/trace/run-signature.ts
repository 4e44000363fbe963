import { createHash } from 'node:crypto';
import { accessName, historiesOf, loggedText } from '../../../checker/internals.ts';
import type { Log } from '../../../checker/index.ts';

/** Equal for two runs in which every process took the same steps with the same values. Times and aborted attempts do not count. */
export function runSignature(logs: readonly Log[]): string {
  const recorded = historiesOf(logs).map(({ context, events }) =>
    hashOfAll(
      events
        .filter(({ isAborted }) => !isAborted)
        .map(({ label, next, choices, accesses }) => [
          context.name,
          label,
          next,
          choices,
          accesses.map((access) => [access.kind, accessName(access), loggedText(access.value)]),
        ]),
    ),
  );
  const printed = logs
    .filter(({ steps }) => steps.length > 0)
    .map(({ steps }) =>
      hashOfAll(steps.map(({ process, label, args, variables }) => [process, label, args, variables])),
    );
  return hashOfAll([...recorded, ...printed].sort());
}

function hashOfAll(items: readonly unknown[]): string {
  const hash = createHash('sha256');
  for (const item of items) hash.update(JSON.stringify(item));
  return hash.digest('hex');
}
