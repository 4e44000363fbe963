/** Writes the variable `stack` of an algorithm as procedure calls. Its frames are records, newest first. */
import {
  TlaRecord,
  TlaTuple,
  defaultInitValue,
  isFunctionLike,
  toTlaString,
} from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { adoptedField } from '../model/index.ts';
import type { Change } from './difference.ts';

function isFrame(value: Value): value is TlaRecord {
  return (
    value instanceof TlaRecord && ['procedure', 'pc'].every((name) => typeof value.get(name) === 'string')
  );
}

function framesIn(value: Value | undefined): readonly TlaRecord[] | undefined {
  const elements = value instanceof TlaTuple ? value.toArray() : undefined;
  return elements?.every(isFrame) === true ? elements : undefined;
}

/** `Fact (returns to next, restores n = 2)`. Variables that had no value yet are left out. */
function frameText(frame: TlaRecord): string {
  const saved = Array.from(
    { length: frame.size },
    (_, at) => [String(frame.keyAt(at)), frame.valueAt(at)] as const,
  )
    .filter(
      ([name, value]) => !['procedure', 'pc', adoptedField].includes(name) && value !== defaultInitValue,
    )
    .map(([name, value]) => `${name} = ${toTlaString(value)}`);
  const restores = saved.length === 0 ? '' : `, restores ${saved.join(', ')}`;
  const adopted = frame.get(adoptedField);
  const keeps = adopted === undefined ? '' : `, refers to ${toTlaString(adopted)} of a caller that has ended`;
  return `${frame.get('procedure')} (returns to ${frame.get('pc')}${restores}${keeps})`;
}

/** The text of a variable. It is TLA+, except for a stack with pending calls. */
export function variableText(variable: string, value: Value): string {
  if (variable !== 'stack' || !isFunctionLike(value) || !Number.isFinite(value.size))
    return toTlaString(value);
  const stackText = (frames: readonly TlaRecord[]): string => `<<${frames.map(frameText).join(', ')}>>`;
  const own = framesIn(value);
  if (own !== undefined) return stackText(own);
  const stacks = Array.from({ length: value.size }, (_, at) => framesIn(value.valueAt(at)));
  if (!stacks.every((frames) => frames !== undefined) || stacks.flat().length === 0)
    return toTlaString(value);
  if (value instanceof TlaTuple) return `<<${stacks.map(stackText).join(', ')}>>`;
  return `(${stacks.map((frames, at) => `${toTlaString(value.keyAt(at))} :> ${stackText(frames)}`).join(' @@ ')})`;
}

/** Describes a change of a stack that is one call or one return. */
export function callText({ path, before, after }: Change): string | undefined {
  if (!/^stack\b/.test(path)) return undefined;
  const old = framesIn(before);
  const now = framesIn(after);
  if (old === undefined || now === undefined || Math.abs(old.length - now.length) !== 1) return undefined;
  const frame = (now.length > old.length ? now : old)[0] as TlaRecord;
  const procedure = frame.get('procedure');
  const label = frame.get('pc');
  // A crash empties a stack too, so this does not say "returns".
  return now.length > old.length ? `enters ${procedure}, to return to ${label}` : `leaves ${procedure}`;
}
