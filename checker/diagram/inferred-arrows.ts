import type { TlaFunctionLike, Value } from '../../runtime/tla/index.ts';
import { TlaRecord, TlaTuple, isFunctionLike, sameValue, toTlaString } from '../../runtime/tla/index.ts';
import { isListable, stepName } from '../trace/index.ts';
import type { Change, TraceState, TraceStep, WritableTrace } from '../trace/index.ts';
import type { Arrow, BoxChange, Detail } from './diagram.ts';
import { messageName } from './message-name.ts';
import type { SpecIndex } from './spec-index.ts';

/** An element of a collection. */
interface Held {
  readonly element: Value;
  /** Tells apart the queues of one mailbox. Undefined in any other collection. */
  readonly sender?: string;
}

/** The steps that have added an element, oldest first, unless it was removed again. */
interface Pending extends Held {
  readonly variable: string;
  readonly senders: number[];
  /** True if a step has chosen it without removing it. */
  isRead?: boolean;
}

/**
 * Finds the messages of a behaviour: elements that one process adds to a sequence, set or bag, and that another removes.
 * A record also counts if another process chooses it, as in `\E m \in msgs`. An element that stays is an unread message if
 * it is in a mailbox, or if its variable has lost another message.
 */
export function inferredMessages(
  { states, end }: Pick<WritableTrace, 'states' | 'end'>,
  spec: SpecIndex,
): { readonly arrows: readonly Arrow[]; readonly unread: ReadonlyMap<number, readonly Detail[]> } {
  const arrows: Arrow[] = [];
  const pending = new Map<string, Pending>();
  const carriers = new Set<string>();
  const lap =
    end?.kind === 'lasso'
      ? [{ ...(states[end.backTo] as TraceState), step: end.step }, ...states.slice(end.backTo + 1)]
      : [];
  const drawn = [...states, ...lap.slice(0, 1)];
  const processes = drawn.map(({ step }) => step && actorOf(step));
  // A crash neither sends what it restores, nor receives what it loses.
  const isFault = (index: number): boolean => drawn[index]?.step?.fault !== undefined;
  const connect = (from: number, to: number, { element, variable }: Pending): boolean => {
    const isMessage = processes[from] !== processes[to] && !isFault(from) && !isFault(to);
    if (isMessage && to < drawn.length)
      arrows.push({ from, to, isMessage, ...messageName(element, variable, spec) });
    return isMessage;
  };
  /** Returns true if the step removes an element that a drawn step added. */
  const take = (previous: TraceState | undefined, { values, step }: TraceState, to: number): boolean => {
    const balance = new Map<string, number>();
    for (const [variable, before] of previous?.values ?? [])
      countChanges(variable, before, values.get(variable) as Value, (path, held, change) => {
        const key = `${path} ${held.sender} ${toTlaString(held.element)}`;
        balance.set(key, (balance.get(key) ?? 0) + change);
        if (!pending.has(key)) pending.set(key, { ...held, variable, senders: [] });
      });
    const chosen = step?.choices.filter(({ value }) => value instanceof TlaRecord) ?? [];
    for (const { value } of chosen) {
      const copies = [...pending].filter(
        ([, one]) => one.senders.length > 0 && sameValue(one.element, value),
      );
      const [, kept] = copies.some(([key]) => (balance.get(key) ?? 0) < 0) ? [] : (copies[0] ?? []);
      if (kept === undefined) continue;
      kept.isRead = true;
      connect(kept.senders[0] as number, to, kept);
    }
    let hasReceived = false;
    for (const [key, change] of balance) {
      const held = pending.get(key) as Pending;
      if (change > 0) held.senders.push(...new Array<number>(Math.min(change, states.length)).fill(to));
      for (const from of new Set(held.senders.splice(0, -change))) {
        hasReceived ||= from < drawn.length;
        if (connect(from, to, held)) carriers.add(held.variable);
      }
    }
    return hasReceived;
  };
  drawn.forEach((state, to) => take(drawn[to - 1], state, to));
  // A message that is under way when a loop closes may be received in a later round.
  const round = (): boolean[] =>
    lap.map((state, at) => take(state, lap[(at + 1) % lap.length] as TraceState, drawn.length));
  while (round().includes(true));
  const unread = new Map<number, readonly Detail[]>();
  for (const { senders, variable, element, sender, isRead } of pending.values())
    for (const from of !isRead && (sender !== undefined || carriers.has(variable)) ? new Set(senders) : []) {
      const { name, args } = messageName(element, variable, spec);
      if (!isFault(from) && from < drawn.length)
        unread.set(from, [...(unread.get(from) ?? []), [name, args]]);
    }
  return { arrows, unread };
}

/** The change of a mailbox of the module Resources, as the messages that come and go. Undefined for any other change. */
export function mailboxChanges(
  { path, before, after }: Change,
  isFault: boolean,
  spec: SpecIndex,
): readonly BoxChange[] | undefined {
  if (before === undefined || after === undefined) return undefined;
  const balance = new Map<string, Held & { readonly place: string; readonly count: number }>();
  countChanges(path, before, after, (place, held, change) => {
    const key = `${place} ${held.sender} ${toTlaString(held.element)}`;
    balance.set(key, { ...held, place, count: (balance.get(key)?.count ?? 0) + change });
  });
  const moved = [...balance.values()].filter(({ count }) => count !== 0);
  if (moved.length === 0 || moved.some(({ sender }) => sender === undefined)) return undefined;
  const [comes, goes] = isFault ? (['restores', 'loses'] as const) : (['sends', 'gets'] as const);
  return moved.map(({ element, sender, place, count }) => {
    const { name, args } = messageName(element, path.replace(/\W.*/su, ''), spec);
    const message = `${Math.abs(count) > 1 ? `${Math.abs(count)} × ` : ''}${name}${args && ` (${args})`}`;
    const mailbox = place.replace(/\.unread$/u, '');
    return count > 0 ? [comes, ':', `${message} to ${mailbox}`] : [goes, ':', `${message} from ${sender}`];
  });
}

/** An action has no process, so its first argument stands for one. */
function actorOf(step: TraceStep): string {
  const isAction = step.self === undefined && step.label === step.process;
  const first = isAction ? step.choices.find(({ kind }) => kind === 'with') : undefined;
  return stepName({ ...step, self: first?.value ?? step.self });
}

function countChanges(
  path: string,
  before: Value,
  after: Value,
  count: (path: string, held: Held, change: number) => void,
): void {
  if (sameValue(before, after)) return;
  if (
    isFiniteFunction(before) &&
    isFunctionLike(after) &&
    before.size === after.size &&
    !isBagOfRecords(before)
  ) {
    const keys = Array.from({ length: before.size }, (_, index) => before.keyAt(index));
    if (keys.every((key, index) => sameValue(key, after.keyAt(index)))) {
      keys.forEach((key, index) =>
        countChanges(`${path}[${toTlaString(key)}]`, before.valueAt(index), after.valueAt(index), count),
      );
      return;
    }
  }
  for (const [held, copies] of contentsOf(before)) count(path, held, -copies);
  for (const [held, copies] of contentsOf(after)) count(path, held, copies);
}

function isFiniteFunction(value: Value): value is TlaFunctionLike {
  return isFunctionLike(value) && Number.isFinite(value.size);
}

/** A function from ids to numbers is more likely a set of counters than a bag. */
function isBagOfRecords(value: Value): boolean {
  return (
    isFunctionLike(value) &&
    value.size > 0 &&
    isFunctionLike(value.keyAt(0)) &&
    typeof value.valueAt(0) === 'number'
  );
}

/** A mailbox of the module Resources is a set of queues, `[from |-> sender, messages |-> sequence]`. */
function heldIn(element: Value): readonly Held[] {
  const [from, messages] = ['from', 'messages'].map((field) =>
    element instanceof TlaRecord ? element.get(field) : undefined,
  );
  if (from === undefined || !(messages instanceof TlaTuple)) return [{ element }];
  return messages.toArray().map((message) => ({ element: message, sender: toTlaString(from) }));
}

function contentsOf(value: Value): readonly (readonly [held: Held, copies: number])[] {
  if (value instanceof TlaTuple) return [...value].map((element) => [{ element }, 1]);
  if (isListable(value)) return [...value].flatMap(heldIn).map((held) => [held, 1]);
  if (!isFiniteFunction(value)) return [];
  return Array.from({ length: value.size }, (_, index) => {
    const copies = value.valueAt(index);
    return [{ element: value.keyAt(index) }, typeof copies === 'number' ? copies : 0];
  });
}
