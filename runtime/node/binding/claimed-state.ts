/**
 * The initial value of a built-in macro tells the node how to create the resource: `NewChannel(3)` gives the capacity.
 * But a user may write a macro of their own, and *claim* in a file of settings that it behaves like a built-in one. Its
 * variable then has some other form, such as `<<>>`, from which the node can read nothing.
 *
 * So a claimed resource takes further options, such as `{ capacity: 3 }`. This file turns them into the state that the
 * built-in macro would have had, and makers.ts need not know the difference. It does not test that the claim is true.
 * Log validation does that.
 */
import { isMailbox } from '../../../catalogue/resource-models.ts';
import type { BindableModel, Mapping } from '../../../catalogue/resource-models.ts';
import { isRecord, isSet, isTuple, makeRecordFromObject, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { entriesOf } from '../../tla/leaves.ts';
import { isListable } from '../../tla/value.ts';

type Fields = Readonly<Record<string, unknown>>;

const claimOptions: Readonly<Partial<Record<BindableModel, readonly string[]>>> = {
  Channel: ['capacity'],
  IntervalChannel: ['capacity', 'default'],
  Crdt: ['type', 'durable'],
  Dummy: ['value'],
};

const crdtTypes = ['counter', 'add wins', 'last writer wins'];

/** The options that a claimed resource has besides those of its maker. */
export function claimOptionsOf(model: BindableModel, { claim }: Mapping): readonly string[] {
  return claim === undefined ? [] : (claimOptions[model] ?? []);
}

/**
 * The state that the built-in macro would have for each element. Undefined if the variable's own value serves.
 * Throws a TypeError for a wrong option.
 */
export function claimedState(model: BindableModel, options: Fields, constants: Fields): Value | undefined {
  // The default capacity is unlimited. A user's queue seldom has a bound, and one that the check did not have could
  // block the program.
  const {
    capacity = Number.MAX_SAFE_INTEGER,
    default: signal = true,
    type,
    durable = false,
    value,
  } = options;
  switch (model) {
    case 'Channel':
    case 'IntervalChannel':
      if (!Number.isSafeInteger(capacity) || (capacity as number) < 1)
        throw new TypeError('its capacity must be a whole number, 1 or more');
      return makeRecordFromObject({
        capacity: capacity as number,
        default: toValue(signal as Plain, 'default'),
      });
    case 'PersistentLog':
      return makeRecordFromObject({ commands: commandsAmong(constants) });
    case 'Crdt':
      if (!crdtTypes.includes(type as string))
        throw new TypeError(`it needs the option type, which is one of: ${crdtTypes.join(', ')}`);
      return makeRecordFromObject({ type: type as string, durable: durable === true });
    case 'Dummy':
      return value === undefined ? undefined : toValue(value as Plain, 'value');
    default:
      return undefined;
  }
}

/** PGo's specs name the commands of a log by these two constants. */
function commandsAmong(constants: Fields): Value {
  const commands: Record<string, Value> = {};
  for (const [command, name] of Object.entries({ concat: 'LogConcat', pop: 'LogPop' }))
    if (constants[name] !== undefined) commands[command] = toValue(constants[name] as Plain, name);
  return makeRecordFromObject(commands);
}

const queues: readonly BindableModel[] = [
  'Channel',
  'IntervalChannel',
  'PersistentLog',
  'TcpMailbox',
  'RelaxedMailbox',
];

/**
 * True if a claimed queue, mailbox or log starts with entries in the spec, which a new resource would lack.
 * @param arity The number of indices that lead from `initial` to one queue.
 */
export function startsFilled(model: BindableModel, initial: Value, arity: number): boolean {
  if (!queues.includes(model)) return false;
  if (arity === 0) return hasEntries(initial, isMailbox(model));
  return resultsOf(initial).some((element) => startsFilled(model, element, arity - 1));
}

/**
 * True if the state of one queue is not empty. Its entries may be in a sequence, a set or a bag. That may be a field,
 * as in `[queue |-> <<>>, enabled |-> TRUE]`.
 * @param maySplit The state may have a queue for each sender, as in `[sender \in Nodes |-> <<>>]`.
 */
function hasEntries(state: Value, maySplit: boolean): boolean {
  if (isSet(state)) return !isListable(state) || state.size > 0;
  if (isRecord(state)) return resultsOf(state).some((field) => hasEntries(field, maySplit));
  const isQueue = (part: Value): boolean => maySplit && (isSet(part) || isTuple(part));
  return resultsOf(state).some((part) => !isQueue(part) || hasEntries(part, false));
}

/** The values of a function, record or sequence. */
function resultsOf(value: Value): readonly Value[] {
  return entriesOf(value).map(([, result]) => result);
}
