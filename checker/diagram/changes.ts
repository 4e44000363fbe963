import { toTlaString } from '../../runtime/tla/index.ts';
import { callText, elementChange } from '../trace/index.ts';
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
  const old = toTlaString(before);
  const now = toTlaString(after);
  const isLong = Math.max(old.length, now.length) > shortText;
  const elements = isLong ? elementChange(change) : undefined;
  // "Gains" and "loses" name no position, so they suit only a sequence that changes as a queue does.
  if (elements === undefined || elements.isQueue === false) return [[path, '=', now, old]];
  const { removed, added } = elements;
  return [
    ...removed.map((element): BoxChange => [path, '-', toTlaString(element)]),
    ...added.map((element): BoxChange => [path, '+', toTlaString(element)]),
  ];
}
