/** The code with which a random spec declares, reads and writes each built-in resource. The type asks for an entry for each model that a node can bind. */
import type { BindableModel } from '../../../catalogue/resource-models.ts';
import type { Stress, Variable } from './system.ts';

const tla = String.raw;

export type KindName = BindableModel | 'Nested';

/** The plain variables that processes can share. */
export const sharedKinds: readonly KindName[] = ['Replicated', 'SharedVariable', 'Persistent'];

/** The calls or inputs that a model allows. */
export const mostRequests = 2;

/** The values of the calls or inputs in the model. */
export function requestsOf({ carries }: Variable): readonly (number | string)[] {
  return carries === 'paths' ? ['f', 'g'] : [0, 1];
}

/** The results of a task whose model lists a failure. A spec names them `Outcomes`. */
export const listedResults = '{Ok(1), Failed("refused")}';

/** The place of an access. */
export interface Site {
  /** The parameter, with `[self]` if it is an element. */
  readonly at: string;
  readonly variant: number;
  /** The number in the names of the process's locals. */
  readonly id: number;
  /** The id of the process that it addresses. */
  readonly peer: number;
  /** An expression that distinguishes this write from others, so that validation notices a lost message. */
  readonly tag: string;
  /** An expression for the path of a file. Default: a constant. */
  readonly path?: string;
  pick<T>(items: readonly T[]): T;
}

export interface Kind {
  readonly weight: number;
  /** The share of the variables that several processes use, in percent. */
  readonly sharing: number;
  /** `requests` is the set of the calls or inputs in the model. */
  initial(variant: number, requests: string): string;
  /** Default: the name of the kind. */
  macro?(variant: number): string;
  /** The macro of a second parameter for the same variable. Its name ends in `x`. */
  readonly second?: string;
  readonly hasIndex?: true;
  /** Its users wait for other nodes. */
  readonly needsNetwork?: true;
  /** A read waits for an earlier write. */
  readonly isQueue?: true;
  /** True if writes in an endless loop make the model infinite. */
  grows?(variant: number): boolean;
  /** The type of its reads, for `@reads`, given that of its requests. */
  reads?(requests: string): string;
  /** The options in the settings that leave it hardly any room. */
  tinyBuffer?(variant: number): object;
  /**
   * The expression that `name` is bound to, an expression that turns `name` into 0 or 1, and perhaps a statement that must
   * follow. For a resource `r` of Booleans, the first two are `r` and `IF name THEN 1 ELSE 0`.
   */
  read?(site: Site, name: string): readonly [source: string, bit: string, last?: string];
  write?(site: Site, bit: string): string;
  /** The write in the stressed version. `stamp` is a number that no other write has, and whose lowest bit is the bit. */
  stampedWrite?(site: Site, stamp: string): string;
  /** The options in the settings of the stressed version. */
  stressedOptions?(variant: number, stress: Stress): object | undefined;
}

const bitOf = (test: string): string => `(IF ${test} THEN 1 ELSE 0)`;
const read: NonNullable<Kind['read']> = ({ at }, name) => [at, `(${name} % 2)`];
const write: NonNullable<Kind['write']> = ({ at }, bit) => `${at} := ${bit};`;
const fileAt = ({ at, path, pick }: Site): string => `${at}[${path ?? `"${pick([...'ffg'])}"`}]`;
const always = (): boolean => true;
const stamped = { write, stampedWrite: write };
const cell = { sharing: 90, initial: (variant: number): string => `${variant % 2}`, read, ...stamped };

const timer: Kind = {
  weight: 2,
  sharing: 10,
  initial: () => 'NewTimer',
  read: ({ at }, name) => [at, bitOf(name)],
  write,
};

const output: Kind = {
  weight: 6,
  sharing: 70,
  grows: always,
  initial: () => '<<>>',
  write: ({ at, id }, bit) => `${at} := ${10 * id} + ${bit};`,
  stampedWrite: write,
};

/** The capacity of a mailbox in the model. 0 stands for no bound. */
export const mailboxBound = (variant: number): number => [0, 0, 1, 2][variant % 4] as number;

const mailbox: Kind = {
  weight: 2,
  sharing: 95,
  hasIndex: true,
  needsNetwork: true,
  isQueue: true,
  grows: (variant) => mailboxBound(variant) === 0,
  initial: (variant) =>
    mailboxBound(variant) === 0
      ? 'NewMailboxes(Ids)'
      : `NewBoundedMailboxes(Ids, ${mailboxBound(variant)} + Slack)`,
  tinyBuffer: (variant) => ({ receiveChanSize: mailboxBound(variant) || 3 }),
  read: ({ at }, name) => [`${at}[self]`, `${name}.bit`],
  write: ({ at, peer, tag }, bit) => `${at}[${peer}] := [from |-> self, bit |-> ${bit}, tag |-> ${tag}];`,
  stampedWrite({ at, peer, pick }, stamp) {
    const send = (part: number): string =>
      `${at}[${peer}] := [from |-> self, bit |-> ${stamp} % 2, tag |-> <<${stamp}, ${part}>>, padding |-> Padding(${stamp})];`;
    return Array.from({ length: pick([1, 1, 1, 3]) }, (_, part) => send(part)).join(' ');
  },
  stressedOptions: (variant, { limit }) => ({
    ...(variant % 3 > 0 && { writeTimeoutMilliseconds: 1000, dialTimeoutMilliseconds: 1000 }),
    ...(limit === 'messages' && { receiveChanSize: 1 + (variant % 6), sendChanSize: 1 + (variant % 5) }),
    ...(limit === 'bytes' && { receiveChanBytes: variant % 2 === 0 ? 300 : 50_000 }),
  }),
};

/** The macros that nested.tla implements. */
const nestedMacros = ['SharedVariable', 'Changing', 'Filled', 'Timer'] as const;
export const nestedMacro = (variant: number): string => nestedMacros[variant % nestedMacros.length] as string;

export const ownMacros: Readonly<Record<string, string>> = {
  Changing: 'read { yield $variable; } write { await $value # $variable; yield $value; }',
  Filled: 'read { await $variable = 1; yield $variable; } write { yield $value; }',
};

export const listsFailure = (variant: number): boolean => variant % 4 > 0;

export const kinds: Readonly<Record<KindName, Kind>> = {
  // `Ticks` gives the time in the model's units. Delays are shorter than the clock, as long, or longer.
  Clock: {
    weight: 6,
    sharing: 50,
    initial: () => 'NewClock(2 + Overtime)',
    read({ at, id, pick }, name) {
      const [source, time] = pick([
        [at, `Ticks(${name})`],
        [`[time |-> ${at}]`, `Ticks(${name}.time)`],
      ] as const);
      const since = `- stamp${id} ${pick(['>', '>='])} ${pick([1, 2])}`;
      return [source, bitOf(`${time} ${pick(['>= 1', '>= 2', tla`\in 1..1`, since, since])}`)];
    },
    write: ({ at, id, pick }) =>
      pick([`stamp${id} := Ticks(${at});`, `await Ticks(${at}) >= stamp${id} + ${pick([1, 1, 1, 2, 3])};`]),
  },
  Timer: timer,
  ElectionTimer: timer,
  Endpoint: {
    weight: 5,
    sharing: 30,
    reads: (requests) => `Calls(${requests})`,
    initial: (_, requests) => `NewEndpoint(${requests}, ${mostRequests})`,
    read: ({ at, id, variant }, name) => [
      at,
      `${name}.request`,
      variant % 2 === 0 ? `${at} := [id |-> ${name}.id, reply |-> a${id}];` : `open${id} := ${name}.id;`,
    ],
    write: ({ at, id }, bit) => `${at} := [id |-> open${id}, reply |-> ${bit}];`,
  },
  Task: {
    weight: 2,
    sharing: 10,
    isQueue: true,
    initial: (variant) => (listsFailure(variant) ? `NewTask(${listedResults})` : 'NewTask({Ok(1)})'),
    read: ({ at, variant, pick }, name) => [
      at,
      listsFailure(variant) ? bitOf(`${name}.ok`) : pick([bitOf(`${name}.ok`), `(${name}.value % 2)`]),
    ],
    ...stamped,
    stressedOptions: (variant) => ({
      ...(variant % 2 === 0 && { timeoutMilliseconds: 150 }),
      ...(variant % 3 === 0 && { concurrency: 1, group: 'all' }),
    }),
  },
  InputChannel: {
    weight: 3,
    sharing: 15,
    reads: (requests) => requests,
    initial: (_, requests) => `NewInputChannel(${requests}, ${mostRequests})`,
    tinyBuffer: () => ({ capacity: 1 }),
    read,
  },
  OutputChannel: { ...output, tinyBuffer: (variant) => ({ capacity: 1 + (variant % 2) }) },
  SingleOutputChannel: { ...output, weight: 1, sharing: 15 },
  Channel: { weight: 3, sharing: 90, isQueue: true, initial: () => 'NewChannel(2)', read, ...stamped },
  IntervalChannel: {
    weight: 2,
    sharing: 80,
    second: 'Channel',
    initial: () => 'NewIntervalChannel(2, 0)',
    read,
    write: ({ at }, bit) => `${at}x := ${bit};`,
    stampedWrite: ({ at }, stamp) => `${at}x := ${stamp};`,
  },
  TcpMailbox: mailbox,
  RelaxedMailbox: mailbox,
  MailboxLength: {
    ...mailbox,
    weight: 3,
    macro: () => 'TcpMailbox',
    second: 'MailboxLength',
    read: ({ at, pick }, name) =>
      pick([
        [`${at}x[self]`, bitOf(`${name} > 0`)],
        [`${at}[self]`, `${name}.bit`],
      ] as const),
  },
  FailureDetector: {
    weight: 2,
    sharing: 30,
    hasIndex: true,
    needsNetwork: true,
    initial: () => 'NewFailureDetector(Ids)',
    read: ({ at, peer }, name) => [`${at}[${peer}]`, bitOf(name)],
  },
  SharedVariable: { ...cell, weight: 4 },
  Immutable: { weight: 1, sharing: 50, initial: cell.initial, read },
  Dummy: { ...cell, weight: 1 },
  Placeholder: {
    weight: 1,
    sharing: 50,
    initial: cell.initial,
    write: ({ at, id }, bit) => `if (a${id} + b${id} = 2) { ${at} := ${bit}; };`,
  },
  Persistent: { ...cell, weight: 4, sharing: 50 },
  PersistentLog: {
    weight: 4,
    sharing: 50,
    grows: always,
    initial: () => 'NewLog([concat |-> "concat", pop |-> "pop", drop |-> "drop", reset |-> "reset"])',
    read: ({ at }, name) => [at, `(Len(${name}) % 2)`],
    write: ({ at, pick }, bit) =>
      pick([true, true, false])
        ? `${at} := [cmd |-> "concat", entries |-> <<${bit}>>];`
        : `if (Len(${at}) > 0) { ${at} := [cmd |-> "${pick(['pop', 'drop'])}", cnt |-> 1]; };`,
    stampedWrite: ({ at, id }, stamp) =>
      `${at} := CASE serial${id} % 13 = 12 -> [cmd |-> "reset", dropped |-> ${stamp}]
        [] serial${id} % 4 = 3 -> [cmd |-> IF serial${id} % 3 = 0 THEN "drop" ELSE "pop", cnt |-> Len(${at}) \\div 2]
        [] OTHER -> [cmd |-> "concat", entries |-> [n \\in 1..(1 + (serial${id} % 3)) |-> ${stamp} + n]];`,
  },
  FileSystem: {
    weight: 2,
    sharing: 50,
    hasIndex: true,
    initial: () => tla`[path \in {"f", "g"} |-> [exists |-> TRUE, content |-> "0"]]`,
    read: (site, name) => [fileAt(site), bitOf(`${name} = "1"`)],
    stampedWrite: (site, stamp) => `${fileAt(site)} := ToString(${stamp});`,
    write: (site, bit) => `${fileAt(site)} := ToString(${bit});`,
  },
  Replicated: { ...cell, weight: 6, needsNetwork: true },
  Crdt: {
    weight: 6,
    sharing: 90,
    needsNetwork: true,
    grows: always,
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
    stampedWrite: ({ at, id, variant }, stamp) =>
      variant % 3 === 0
        ? `${at} := serial${id};`
        : `${at} := IF ${stamp} % 3 = 0 THEN RemoveElement(serial${id} % 4) ELSE AddElement(serial${id} % 5);`,
  },
  Nested: {
    weight: 4,
    sharing: 60,
    macro: nestedMacro,
    initial: (variant) => (nestedMacro(variant) === 'Timer' ? 'NewTimer' : '0'),
    read: ({ at, variant }, name) => [at, nestedMacro(variant) === 'Timer' ? bitOf(name) : name],
    write,
  },
};

export function isMailbox({ kind }: Variable): boolean {
  return kinds[kind].hasIndex === true && kinds[kind].isQueue === true;
}
