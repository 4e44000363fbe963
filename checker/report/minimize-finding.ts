import type { Model } from '../model/index.ts';
import { readsStatistics } from '../model/index.ts';
import { note } from './notes.ts';
import type { Note } from './notes.ts';
import type { Finding } from './report.ts';
import { safetyChecksOf } from '../search/index.ts';
import { minimize } from '../trace/index.ts';
import type { Target } from '../trace/index.ts';

/** Shortens the counterexample of a finding, keeping the same violation. Infinite behaviours are left unchanged. */
export function minimizeFinding(model: Model, finding: Finding): Finding {
  if (readsStatistics(model)) return finding;
  const { path } = finding;
  const target = targetOf(model, finding);
  if (path === undefined || path.states.length === 0 || target === undefined) return finding;
  return { ...finding, path: minimize(model, path, target).path };
}

/** Explains why a trace was not shortened. */
export function minimizeNotes(model: Model, { path }: Finding): readonly Note[] {
  if (path === undefined || !readsStatistics(model)) return [];
  return [
    note('counterexample', 'The trace was not minimized: TLCGet may have other values on a shorter one'),
  ];
}

function targetOf(model: Model, { result, violated, path }: Finding): Target | undefined {
  const { always, actions } = safetyChecksOf(model);
  switch (result) {
    case 'deadlock':
      return { kind: 'deadlock' };
    case 'invariant':
    case 'property': {
      if (path?.end !== undefined) return undefined;
      const before = path?.states.at(-2);
      const last = path?.states.at(-1);
      const bad = always.find((check) => check.name === violated && last !== undefined && !check.holds(last));
      if (bad !== undefined) return { kind: 'state', isBad: (state) => !bad.holds(state) };
      const action = actions.find(
        ({ name, holds }) =>
          name === violated && before !== undefined && last !== undefined && !holds(before, last),
      );
      return action === undefined
        ? undefined
        : { kind: 'action', isBad: (from, to) => !action.holds(from, to) };
    }
    case 'assert':
    case 'error': {
      const step = path?.end?.kind === 'failure' ? path.end.step : undefined;
      return step === undefined ? undefined : { kind: 'failure', step };
    }
    default:
      return undefined;
  }
}
