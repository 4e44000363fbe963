/** The mapping macros of the module Resources, as the compiler and the node both see them. */

export interface ModelTraits {
  /**
   * How the node serves a parameter with indices. The resource takes `one` index itself, or `any` number. Or there is a
   * resource for `each` index, or only for `self`, or for `none`.
   */
  readonly indices: 'one' | 'any' | 'each' | 'self' | 'none';
  /** The node needs the initial value of the variable. */
  readonly hasState?: true;
  /** The state is in one node, so several nodes would each have a copy. */
  readonly isLocal?: true;
  /** The macro whose resource this one works on. Default: its own. */
  readonly base?: string;
  /** The annotations that give the resource its schemas: the field that holds the host's data, or '' for all of it. */
  readonly reads?: string;
  readonly writes?: string;
}

const bindable = {
  TcpMailbox: { indices: 'one', reads: '' },
  RelaxedMailbox: { indices: 'one', reads: '' },
  MailboxLength: { indices: 'one' },
  FailureDetector: { indices: 'one' },
  Endpoint: { indices: 'self', reads: 'request', writes: 'reply' },
  Task: { indices: 'each', isLocal: true, reads: 'value', writes: '' },
  Clock: { indices: 'each' },
  Timer: { indices: 'each', isLocal: true },
  ElectionTimer: { indices: 'each', isLocal: true },
  Channel: { indices: 'each', hasState: true, isLocal: true },
  IntervalChannel: { indices: 'each', hasState: true, isLocal: true, base: 'Channel' },
  InputChannel: { indices: 'self', reads: '' },
  OutputChannel: { indices: 'each', writes: '' },
  SingleOutputChannel: { indices: 'each', writes: '' },
  SharedVariable: { indices: 'any', hasState: true, isLocal: true },
  Immutable: { indices: 'any', hasState: true, isLocal: true, base: 'SharedVariable' },
  Dummy: { indices: 'each', hasState: true },
  Placeholder: { indices: 'any' },
  Persistent: { indices: 'any', hasState: true, isLocal: true },
  PersistentLog: { indices: 'self', hasState: true, isLocal: true },
  FileSystem: { indices: 'one', isLocal: true },
  Replicated: { indices: 'any', hasState: true, reads: '' },
  Crdt: { indices: 'none', hasState: true, writes: 'elem' },
} as const satisfies Record<string, ModelTraits>;

/** A macro whose resource a node can create. */
export type BindableModel = keyof typeof bindable;

export const modelTraits: Readonly<Record<BindableModel, ModelTraits>> = bindable;

/** Others decide the commits of these resources, and cannot take back their approval. */
export const deciderModels: readonly BindableModel[] = ['Replicated'];

/** The kernel refuses a step that uses two deciders, and the checker finds it in the spec. */
export const twoDecidersRemedy =
  'Put a label between the accesses, or keep both values in one variable as a record.';

/** One `ref` argument of an `instance`. Compiled modules contain these, so never change the meaning of a field. */
export interface Mapping {
  /** The line of the `mapping`, or else of the argument: `pay.tla:20`. */
  readonly place: string;
  readonly macro?: string;
  /** The macro is not from Resources, whatever its name. */
  readonly isOwnMacro?: boolean;
  /** Set if `macro` comes from a `Claim`. It is the name of the spec's own macro, or '' if that has none. */
  readonly claim?: string;
  /** The global variable. Without one, each process has its own. */
  readonly variable?: string;
  /** The number of indices. Default: 0. */
  readonly arity?: number;
  /** `r` if the archetype reads it, then `w` if it writes it. */
  readonly uses: string;
  /** Every process that has the variable uses only its element at `self`. */
  readonly isOwnElement?: boolean;
  /** A process may notice what another does to a resource that `isLocal`. */
  readonly isShared?: boolean;
  /** For a `Persistent` or `Replicated` value without indices: no step adds or removes a key. Older modules lack it. */
  readonly hasFixedKeys?: boolean;
  /** For a `Task`, the archetype's labels from which it may read a task that it has yet to start. Older modules lack it. */
  readonly awaitedAt?: readonly string[];
  /** Why the node cannot create the resource, although the macro is bindable. */
  readonly obstacle?: string;
  /** The constants that the node reads to create it. */
  readonly constants?: readonly string[];
}

/** An entry of `macros` in the settings: the user's word that a built-in resource behaves as a part of the spec does. */
export interface Claim {
  /** A mapping macro of the user, a global variable, or a parameter such as `AClient.timeout`. */
  readonly subject: string;
  readonly model: BindableModel;
  /** Its line in the settings. */
  readonly place: string;
}

type Claimable = Pick<Mapping, 'macro' | 'isOwnMacro' | 'claim' | 'variable'>;

/**
 * The names under which a `ref` argument can be claimed, the most specific first. A built-in macro names its resource
 * already, but a variable in memory may become a stored one.
 * @param parameter Such as `AClient.timeout`.
 * @param mapping It may have a claim already.
 */
export function subjectsOf(
  parameter: string,
  { macro, isOwnMacro, claim, variable }: Claimable,
): readonly string[] {
  const ownMacro = isOwnMacro === true ? macro : claim;
  if (ownMacro === undefined && (macro ?? 'SharedVariable') !== 'SharedVariable') return [];
  return [parameter, variable ?? '', ownMacro ?? ''].filter((name) => name !== '');
}

/** The claim that applies to a `ref` argument. The most specific one wins. */
export function claimFor<Known extends Pick<Claim, 'subject'>>(
  claims: readonly Known[],
  parameter: string,
  mapping: Claimable,
): Known | undefined {
  return subjectsOf(parameter, mapping)
    .map((name) => claims.find(({ subject }) => subject === name))
    .find((claim) => claim !== undefined);
}

/** A variable without a macro is a shared variable. */
export function bindableModelOf({
  macro = 'SharedVariable',
  isOwnMacro,
}: Pick<Mapping, 'macro' | 'isOwnMacro'>): BindableModel | undefined {
  return isOwnMacro !== true && Object.hasOwn(bindable, macro) ? (macro as BindableModel) : undefined;
}

export function isMailbox(model: string | undefined): boolean {
  return model === 'TcpMailbox' || model === 'RelaxedMailbox';
}

/** True if each node that uses the variable has a replica of it. */
export function isReplica(model: string | undefined): boolean {
  return model === 'Replicated' || model === 'Crdt';
}

/** One conjunct of an ASSUME. */
export interface Assumption {
  readonly place: string;
  readonly name?: string;
  readonly text: string;
  /** The constants that it reads. */
  readonly constants: readonly string[];
  /** It is `x \in S` or `x \subseteq S` for a set of one kind, such as `Nat`, so a value of another kind breaks it. */
  readonly isMembership?: boolean;
  /** It is more than arithmetic and comparisons, so it may take long. */
  readonly hasLoop?: boolean;
  /** Why no program evaluates it. */
  readonly obstacle?: string;
}
