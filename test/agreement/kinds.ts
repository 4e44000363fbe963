/** The productions of each built-in resource. The type asks for an entry for each model that a node can bind. */
import type { BindableModel } from '../../catalogue/resource-models.ts';

const tla = String.raw;

export type KindName = BindableModel | 'Nested';

/** The calls or inputs that a model allows. */
export const mostRequests = 2;

/** The place of an access. */
export interface Site {
  /** The parameter, with `[self]` if it is an element. */
  readonly at: string;
  readonly variant: number;
  /** The number in the names of the process's locals. */
  readonly id: number;
  /** The id of a process that has the resource. */
  readonly peer: number;
  pick<T>(items: readonly T[]): T;
}

export interface Kind {
  /** The processes that may share a variable. With `replicas`, it is one on each node. */
  readonly reach: 'process' | 'node' | 'replicas' | 'all';
  readonly weight: number;
  initial(variant: number): string;
  /** Default: the name of the kind. */
  macro?(variant: number): string;
  /** The macro of a second parameter for the same variable. Its name ends in `x`. */
  readonly second?: string;
  readonly hasIndex?: true;
  /** A read waits for an earlier write. */
  readonly isQueue?: true;
  /** A second write fails in the model, which says nothing about the program. */
  readonly isOnce?: true;
  /** Writes in a loop would make the model infinite. */
  readonly grows?: true;
  /** The expression that `name` is bound to, a bit that depends on it, and perhaps a statement that must follow. */
  read?(site: Site, name: string): readonly [source: string, bit: string, last?: string];
  write?(site: Site, bit: string): string;
}

const bitOf = (test: string): string => `(IF ${test} THEN 1 ELSE 0)`;
const read: NonNullable<Kind['read']> = ({ at }, name) => [at, name];
const write: NonNullable<Kind['write']> = ({ at }, bit) => `${at} := ${bit};`;
const cell = { initial: (variant: number): string => `${variant % 2}`, read, write };

const timer: Kind = {
  ...{ reach: 'process', weight: 2, initial: () => 'NewTimer', write },
  read: ({ at }, name) => [at, bitOf(name)],
};
const output: Kind = { reach: 'process', weight: 3, grows: true, initial: () => '<<>>', write };
const mailbox: Kind = {
  ...{ reach: 'all', weight: 2, hasIndex: true, isQueue: true, grows: true },
  initial: () => 'NewMailboxes(1..3)',
  read: ({ at }, name) => [`${at}[self]`, name],
  write: ({ at, peer }, bit) => `${at}[${peer}] := ${bit};`,
};

/** The macros that nested.tla implements. */
const nestedMacros = ['SharedVariable', 'Changing', 'Filled', 'Timer'] as const;
export const nestedMacro = (variant: number): string => nestedMacros[variant % nestedMacros.length] as string;

export const ownMacros: Readonly<Record<string, string>> = {
  Changing: 'read { yield $variable; } write { await $value # $variable; yield $value; }',
  Filled: 'read { await $variable = 1; yield $variable; } write { yield $value; }',
};

export const kinds: Readonly<Record<KindName, Kind>> = {
  // No test tells apart two times of one unit, and only `Far` two after the model's end.
  Clock: {
    ...{ reach: 'node', weight: 10, initial: () => 'NewClock(2)' },
    read({ at, pick }, name) {
      const [source, time] = pick([
        [at, name],
        [`[time |-> ${at}]`, `${name}.time`],
      ] as const);
      const tests = [
        '>= Origin + Unit',
        '>= Origin + 2 * Unit',
        tla`\in (Origin + Unit)..(Origin + 2 * Unit - 1)`,
      ];
      return [source, bitOf(`${time} ${pick(tests)}`)];
    },
    write({ at, id, pick, variant }, bit) {
      const [isDue, change] = [`${at} >= Far`, `b${id} := ${bit};`];
      return variant < 3
        ? pick([`if (${isDue}) { ${change} };`, `either { await ${isDue}; ${change} } or { skip; };`])
        : pick([`due${id} := Later(${at});`, `await ${at} >= due${id};`]);
    },
  },
  Timer: timer,
  ElectionTimer: timer,
  Endpoint: {
    ...{ reach: 'all', weight: 5, initial: () => `NewEndpoint({0, 1}, ${mostRequests})` },
    read: ({ at, id, variant }, name) => [
      at,
      `${name}.request`,
      variant % 2 === 0 ? `${at} := [id |-> ${name}.id, reply |-> a${id}];` : `open${id} := ${name}.id;`,
    ],
    write: ({ at, id }, bit) => `${at} := [id |-> open${id}, reply |-> ${bit}];`,
  },
  Task: {
    ...{ reach: 'process', weight: 4, isQueue: true, write },
    initial: () => 'NewTask({Ok(1), Failed("refused")})',
    read: ({ at }, name) => [at, bitOf(`${name}.ok`)],
  },
  InputChannel: {
    reach: 'process',
    weight: 3,
    initial: () => `NewInputChannel({0, 1}, ${mostRequests})`,
    read,
  },
  OutputChannel: output,
  SingleOutputChannel: { ...output, weight: 2, isOnce: true },
  Channel: { reach: 'node', weight: 3, isQueue: true, initial: () => 'NewChannel(2)', read, write },
  IntervalChannel: {
    ...{ reach: 'node', weight: 2, second: 'Channel', initial: () => 'NewIntervalChannel(2, 0)', read },
    write: ({ at }, bit) => `${at}x := ${bit};`,
  },
  TcpMailbox: mailbox,
  RelaxedMailbox: mailbox,
  MailboxLength: {
    ...{ ...mailbox, weight: 2, macro: () => 'TcpMailbox', second: 'MailboxLength' },
    read: ({ at, pick }, name) => [`${at}${pick(['x', 'x', ''])}[self]`, bitOf(`${name} > 0`)],
  },
  FailureDetector: {
    ...{ reach: 'process', weight: 2, hasIndex: true, initial: () => 'NewFailureDetector({0})' },
    read: ({ at }, name) => [`${at}[0]`, bitOf(name)],
  },
  SharedVariable: { ...cell, reach: 'node', weight: 3 },
  Immutable: { reach: 'node', weight: 2, initial: cell.initial, read },
  Dummy: { ...cell, reach: 'node', weight: 2 },
  Placeholder: {
    ...{ reach: 'node', weight: 2, initial: cell.initial },
    write: ({ at, id }, bit) => `if (a${id} + b${id} = 2) { ${at} := ${bit}; };`,
  },
  Persistent: { ...cell, reach: 'node', weight: 3 },
  PersistentLog: {
    ...{ reach: 'node', weight: 2, grows: true },
    initial: () => 'NewLog([concat |-> "concat", pop |-> "pop"])',
    read: ({ at }, name) => [at, `(Len(${name}) % 2)`],
    write: ({ at, pick }, bit) =>
      pick([true, true, false])
        ? `${at} := [cmd |-> "concat", entries |-> <<${bit}>>];`
        : `if (Len(${at}) > 0) { ${at} := [cmd |-> "pop", cnt |-> 1]; };`,
  },
  FileSystem: {
    ...{ reach: 'node', weight: 2, hasIndex: true },
    initial: () => tla`[path \in {"f", "g"} |-> [exists |-> TRUE, content |-> "0"]]`,
    read: ({ at, pick }, name) => [`${at}["${pick([...'ffg'])}"]`, bitOf(`${name} = "1"`)],
    write: ({ at, pick }, bit) => `${at}["${pick([...'ffg'])}"] := ToString(${bit});`,
  },
  Replicated: { ...cell, reach: 'all', weight: 4 },
  Crdt: {
    ...{ reach: 'replicas', weight: 4, grows: true },
    initial(variant) {
      const type = ['NewGrowOnlyCounter', 'NewAddWinsSet', 'NewLastWriterWinsSet'][variant % 3] as string;
      return variant % 2 === 0 ? type : `DurableCrdt(${type})`;
    },
    read: ({ at, variant, pick }, name) => [
      at,
      bitOf(variant % 3 === 0 ? `${name} > ${pick([0, 1])}` : tla`${pick([0, 1])} \in ${name}`),
    ],
    write: ({ at, variant, pick }, bit) =>
      `${at} := ${variant % 3 === 0 ? 1 : `${pick(['Add', 'Add', 'Remove'])}Element(${bit})`};`,
  },
  Nested: {
    ...{ reach: 'node', weight: 8, macro: nestedMacro },
    initial: (variant) => (nestedMacro(variant) === 'Timer' ? 'NewTimer' : '0'),
    read: ({ at, variant }, name) => [at, nestedMacro(variant) === 'Timer' ? bitOf(name) : name],
    write,
  },
};
