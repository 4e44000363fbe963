/** Mapping macros for random specs. Some commute, and each of the others differs from one of those in one respect. */
const tla = String.raw;

export interface RandomMailbox {
  readonly initial: string;
  /** The name of a macro of Resources, or the body of one. */
  readonly macro: string;
  /** The body of another macro for the same variable. */
  readonly other: string;
}

const take = (store: string, update: string): string =>
  `with (v = Head(${store})) { $variable := ${update}; yield v; };`;
const dequeue = `await $variable # <<>>; ${take('$variable', 'Tail($variable)')}`;
const enqueue = 'yield Append($variable, $value);';
const bounded = `await Len($variable) < 1; ${enqueue}`;
const macroOf = (read: string, write: string): string => `read { ${read} } write { ${write} }`;
const queue = (read: string, write: string): RandomMailbox => ({
  initial: '<<>>',
  macro: macroOf(read, write),
  other: macroOf('yield Len($variable) % 2;', 'yield <<>>;'),
});

const fromRecord = `await Len($variable.q) > 0; ${take('$variable.q', '[q |-> Tail($variable.q), up |-> $variable.up]')}`;
const record = (read: string, write: string): RandomMailbox => ({
  initial: '[q |-> <<>>, up |-> 1]',
  macro: macroOf(read, write),
  other: macroOf('yield $variable.up;', '$variable.up := $value;'),
});

const pick = tla`with (v \in BagToSet($variable)) { $variable := $variable (-) SetToBag({v}); yield v; };`;
const post = 'yield $variable (+) SetToBag({$value});';
const bag = (read: string, write: string): RandomMailbox => ({
  initial: 'EmptyBag',
  macro: macroOf(read, write),
  other: macroOf('yield BagCardinality($variable) % 2;', 'yield EmptyBag;'),
});

const ofLibrary = (macro: string, initial: string): RandomMailbox => ({
  initial,
  macro,
  other: macroOf('yield Cardinality($variable.unread) % 2;', '$variable.unread := {};'),
});

const toRecord = 'await $variable.up = 1; $variable.q := Append(@, $value);';

export const commuting = {
  queue: queue(dequeue, enqueue),
  boundedQueue: queue(dequeue, bounded),
  lossyQueue: queue(dequeue, `either { ${bounded} } or { yield $variable; };`),
  record: record(fromRecord, toRecord),
  bag: bag(`await BagCardinality($variable) > 0; ${pick}`, post),
  tcp: ofLibrary('TcpMailbox', '[unread |-> {}]'),
  boundedTcp: ofLibrary('TcpMailbox', '[unread |-> {}, capacity |-> 1]'),
  relaxed: ofLibrary('RelaxedMailbox', '[unread |-> {}, capacity |-> 1]'),
};

export const interfering = {
  'a write goes to the front': queue(dequeue, tla`yield <<$value>> \o $variable;`),
  'a message tells the length': queue(dequeue, 'yield Append($variable, Len($variable) % 2);'),
  'a full queue loses a message': queue(dequeue, `if (Len($variable) < 1) { ${enqueue} };`),
  'an empty queue gives a default': queue(`if ($variable = <<>>) { yield 0; } else { ${dequeue} };`, enqueue),
  'a read does not wait': queue(take('$variable', 'Tail($variable)'), enqueue),
  'a read waits for a short queue': queue(`await Len($variable) < 2; ${dequeue}`, enqueue),
  'a read tells the length': queue(
    'await $variable # <<>>; $variable := Tail($variable); yield Len($variable) % 2;',
    enqueue,
  ),
  'a write changes another field': record(
    fromRecord.replace('await', 'await $variable.up = 1; await'),
    'yield [q |-> Append($variable.q, $value), up |-> $value];',
  ),
  'a read changes another field': record(`${fromRecord} $variable.up := 0;`, toRecord),
  'a bag is bounded': bag(pick, `await BagCardinality($variable) < 1; ${post}`),
  'a read removes other messages': bag(pick.replace('{v}', '{0, 1}'), post),
};
