import type { Value } from '../../runtime/tla/index.ts';
import { TlaTuple, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import { callText, setChange } from '../trace/index.ts';
import type { Change } from '../trace/index.ts';
import type { BoxChange } from './diagram.ts';

/** Shorter values read best in full. */
const shortText = 40;

/** Describes a change. A long set or sequence gets only the elements that it gained and lost. */
export function boxChanges(change: Change): readonly BoxChange[] {
  const { path, before, after } = change;
  const call = callText(change);
  if (call !== undefined) return [[path, ':', call]];
  if (after === undefined) return [[path, ':', 'is removed']];
  if (before === undefined) return [[path, '=', toTlaString(after)]];
  const [old, now] = [toTlaString(before), toTlaString(after)];
  const isLong = Math.max(old.length, now.length) > shortText;
  const elements = isLong ? (setChange(change) ?? queueChange(before, after)) : undefined;
  if (elements === undefined) return [[path, '=', now, old]];
  return [
    ...elements.removed.map((element): BoxChange => [path, '-', toTlaString(element)]),
    ...elements.added.map((element): BoxChange => [path, '+', toTlaString(element)]),
  ];
}

/** The elements that a sequence gained at its end, or lost at its front. Undefined for any other change. */
function queueChange(before: Value, after: Value): ReturnType<typeof setChange> {
  if (!(before instanceof TlaTuple && after instanceof TlaTuple)) return undefined;
  const [old, now] = [before.toArray(), after.toArray()];
  const removed = old.slice(0, Math.max(0, old.length - now.length));
  const kept = old.slice(removed.length);
  const isKept = kept.every((element, at) => sameValue(element, now[at] as Value));
  return isKept ? { removed, added: now.slice(kept.length) } : undefined;
}
