/**
 * The contract between the kernel and generated code.
 *
 * Generated code must run on the kernel, in the checker and in validation, so it knows none of them. It describes each
 * archetype as data, an `MPCalArchetype` with one function for each label. Those functions reach the world only through
 * an `ArchetypeInterface`. In outline, `take: request := inbox; goto reply;` becomes:
 *
 *     function AServer_take(iface, frame) {
 *       const request = iface.read(frame.inbox);
 *       if (request === undefined) return BLOCKED;
 *       frame.request = request;
 *       return label$AServer_reply;
 *     }
 *
 * The function changes its frame only at its end, so a blocked attempt has no variable to restore.
 *
 * Modules compiled by earlier releases must keep running. So a new field of a description must be optional, and no
 * member of `ArchetypeInterface` may change.
 */
import type { Assumption, Mapping } from '../../catalogue/resource-models.ts';
import type { Schema } from '../schema/index.ts';
import type { Value } from '../tla/index.ts';
import type { Forecast } from './deadlines/forecast.ts';
import type { Resource } from './resource.ts';

/** A section body returns one of these, or the jump table index of the next label. */
export const BLOCKED = -1;
export const DONE = -2;

/**
 * The variables of one activation of an archetype or procedure. Generated code derives one class per archetype and per
 * procedure, with a field per parameter and variable, so that all frames of a kind have one shape.
 */
export abstract class Frame {
  /** The frame that `return` resumes. Undefined in an archetype's frame. */
  caller: Frame | undefined = undefined;
  /** The jump table index at which `return` resumes. */
  returnLabel = DONE;
  /**
   * The index of the calling section. It is set only if `returnLabel` is DONE, because messages then have no other line
   * to show for the caller.
   */
  declare calledFrom?: number;
  /** Only in a durable archetype. See `StoredCall.sites`. */
  declare $sites?: readonly string[] | undefined;
}

/**
 * The context, as generated code sees it. A host needs one only as the first argument of a compiled operator, and gets
 * it from `newMPCalContextWithoutArchetype`.
 *
 * The body of a step is synchronous. A blocked read returns undefined and a blocked write returns false. The body then
 * returns at once.
 */
export interface ArchetypeInterface {
  readonly self: Value;
  /** The spec's constants, in the order of the module's `constantNames`. */
  readonly constants: readonly Value[];
  /** The spec's constant operators, in the order of the module's `constantOperatorNames`. */
  readonly constantOperators: readonly ((...args: Value[]) => Value)[];
  /** One cache slot per constant-level definition without parameters, so that a context evaluates each at most once. */
  readonly memo: (Value | undefined)[];
  /** Generated code says `recall() ?? keep(e)`, so that the set of a `with` is not built again for each element. */
  readonly choices: { recall(): Value | undefined; keep(value: Value): Value };
  /** Comparisons that depend on the time report to it, while a step with `timed` is evaluated. */
  readonly forecast?: Forecast | undefined;

  read(resource: Resource): Value | undefined;
  readAt(resource: Resource, index: Value): Value | undefined;
  readPath(resource: Resource, indices: readonly Value[]): Value | undefined;
  write(resource: Resource, value: Value): boolean;
  writeAt(resource: Resource, index: Value, value: Value): boolean;
  writePath(resource: Resource, indices: readonly Value[], value: Value): boolean;
  /**
   * Like `readAt` and `readPath`, for reads inside a closure. A blocked read aborts the attempt by throwing a private
   * signal.
   */
  readNested(resource: Resource, indices: readonly Value[]): Value;
  /**
   * Returns a choice from 0 to `ceiling - 1`. `ceiling` is at least 1. `site` numbers the choice within its step,
   * for traces. `isFair` is set for an `either` that is marked `@fair`.
   */
  choose(site: number, ceiling: number, isFair?: boolean): number;
  /** A reference to a variable of `frame`, for passing to a procedure. Each variable has exactly one reference. */
  localRef(frame: Frame, name: string): Resource;
  /**
   * Enters a procedure and returns the label to jump to. The caller has set `callee`'s parameters and run its preamble.
   */
  call(callee: Frame, entry: number, returnLabel: number): number;
  /** A `call` directly followed by `return`. The callee returns to the current frame's caller. */
  tailCall(callee: Frame, entry: number): number;
  /** Leaves a procedure and returns the label to jump to. */
  return(): number;
  print(value: Value): void;
}

/** The mark of a label: `l:+` is strong, and `l:-` is unfair. */
export type LabelFairness = 'none' | 'strong' | 'unfair';

/** One entry of the jump table: the atomic step from one label to the next. */
export interface MPCalCriticalSection {
  /** `AServer.serverLoop` */
  readonly name: string;
  readonly fairness: LabelFairness;
  /** `locksvc.tla:41`. Modules compiled by earlier versions lack it. */
  readonly place?: string;
  /**
   * The fields of the parameters whose effect on blocking a `Forecast` can follow. If one of them is a clock, the
   * section sleeps until its deadline instead of polling.
   */
  readonly timed?: readonly string[];
  /**
   * Returns the jump table index of the next label, BLOCKED or DONE. `frame` belongs to the section's archetype or
   * procedure.
   */
  readonly body: (iface: ArchetypeInterface, frame: never) => number;
}

/** A `call` statement. durable-state/return-points.ts compares stored calls with these. */
export interface MPCalCallSite {
  /** `AOrder.pay` */
  readonly section: string;
  /** A checksum of its text. */
  readonly statement: string;
  /** The label that follows it, or `Done`. A tail call has none. */
  readonly returnsTo?: string;
  /** The caller's parameter or variable that each `ref` parameter gets. */
  readonly references?: Readonly<Record<string, string>>;
  /** The string literals that it passes to parameters which the procedure never changes. */
  readonly strings?: Readonly<Record<string, string>>;
}

/** The description of a procedure. Its sections are in the jump table of the archetype. */
export interface MPCalProc {
  readonly name: string;
  /** Modules compiled by earlier versions lack it. */
  readonly callers?: readonly MPCalCallSite[];
  /** The jump table index of its first label. */
  readonly entry: number;
  readonly refParams: readonly string[];
  readonly valParams: readonly string[];
  readonly locals: readonly string[];
  /** Maps spec names to frame fields, where the two differ. */
  readonly fieldNames?: Readonly<Record<string, string>>;
  readonly newFrame: () => Frame;
  /** Initialises the procedure's variables, in order. */
  readonly preAmble: (iface: ArchetypeInterface, frame: never) => void;
}

/** The parts of a compiled module that all its archetypes share. */
export interface MPCalModule {
  readonly name: string;
  /** A checksum of the spec's code, for recordings. Older modules have none. */
  readonly digest?: string;
  /** A checksum of the types of its variables, and the constants that those use. */
  readonly variableTypes?: { readonly digest: string; readonly constants: readonly string[] };
  readonly constantNames: readonly string[];
  readonly constantOperatorNames: readonly string[];
  /** Constants and constant operators that no archetype uses. A program need not define them. */
  readonly optionalConstantNames?: readonly string[];
  /** Used for the constant operators that a program does not define. */
  readonly defaultOperators?: Readonly<Record<string, (...args: Value[]) => Value>>;
  /** The number of slots in `memo`. */
  readonly memoSize: number;
  /** The assumptions and processes of the spec. Modules compiled by earlier versions lack it. */
  readonly system?: () => MPCalSystem;
}

/** The schemas of annotated constants and variables, under names such as `MaxAttempts` and `ABroker.jobs`. */
export type BindingSchemas = (iface: ArchetypeInterface) => Readonly<Record<string, Schema<unknown>>>;

export type MPCalJumpTable = readonly MPCalCriticalSection[];
export type MPCalProcTable = readonly MPCalProc[];

/**
 * The compiled form of an archetype, which a compiled module exports under the archetype's name. Pass it to
 * `newMPCalContext`.
 */
export interface MPCalArchetype {
  /** `AServer` */
  readonly name: string;
  /** The first label, such as `AServer.serverLoop`. */
  readonly label: string;
  /** `AServer.net`, in the order of the parameters. */
  readonly requiredRefParams: readonly string[];
  readonly requiredValParams: readonly string[];
  readonly module: MPCalModule;
  /** The constants that this archetype does not need. Default: those of the module. */
  readonly optionalConstantNames?: readonly string[];
  readonly jumpTable: MPCalJumpTable;
  readonly procTable: MPCalProcTable;
  readonly schemas?: BindingSchemas;
  /** Names of the archetype's own variables, in order. */
  readonly locals: readonly string[];
  /** Maps spec names to frame fields, where the two differ. */
  readonly fieldNames?: Readonly<Record<string, string>>;
  readonly newFrame: () => Frame;
  /** Initialises the archetype's variables in order, after the parameters are bound. */
  readonly preAmble: (iface: ArchetypeInterface, frame: never) => void;
}

// --- what the check assumed ---

/** An expression of the spec. It reads only `self`, the constants and `memo`, and throws if a constant is missing. */
type Computed<Result = Value> = (iface: ArchetypeInterface) => Result;

/** One argument of an `instance` line, with its mapping macro. */
export interface CompiledMapping extends Mapping {
  /** The variable's initial value. With `isOwnElement`, that of the element. */
  readonly initial?: Computed;
  /**
   * Sets of the mailboxes that the process reads, or of the elements of a shared variable that it uses. Default: any.
   */
  readonly elements?: (iface: ArchetypeInterface, argument: (name: string) => Value) => readonly Value[];
  /**
   * The state of the model of a failure detector, of mailboxes without `elements`, or of an endpoint or an input channel
   * without `reads`. If such mailboxes are read only at constant ids, it is instead a set of the sets of those ids.
   * Only `mpcal-ts run` and its rehearsal compile it in.
   */
  readonly examples?: Computed;
  /** The schemas of the data that the host gives and gets. */
  readonly reads?: Computed<Schema<unknown>>;
  readonly writes?: Computed<Schema<unknown>>;
  /** The schema of a stored value or element, if its resource has none. Only a warning uses it, so it may need further constants. */
  readonly stored?: Computed<Schema<unknown>>;
  /** The same for the index of a map of tasks, or for the tuple of its indices. */
  readonly indices?: Computed<Schema<unknown>>;
}

/** The part that several mappings of one variable have in common. */
export type MPCalVariable = Omit<CompiledMapping, 'place' | 'uses'>;

/** A local variable that holds a function, and whose steps neither add nor remove a key. */
interface CompiledTable {
  readonly name: string;
  readonly place: string;
  /** The value parameters that `outline` reads. */
  readonly parameters: readonly string[];
  /** A function with the keys of its initial value. */
  readonly outline: (iface: ArchetypeInterface, argument: (name: string) => Value) => Value;
}

/** `process (Name \in ids) == instance Archetype(...)` */
export interface ProcessDeclaration {
  readonly name: string;
  readonly archetype: string;
  readonly place: string;
  readonly ids: Computed | undefined;
  /** It cannot send to a relaxed mailbox before it has read one. Older modules lack it. */
  readonly waitsFirst?: boolean;
  /** By value parameter. `constant` is set if the argument is just that constant. */
  readonly values: Readonly<Record<string, { readonly constant?: string; readonly value?: Computed }>>;
  /** By `ref` parameter. */
  readonly mappings: Readonly<Record<string, CompiledMapping>>;
  /** Older modules lack it. */
  readonly tables?: readonly CompiledTable[];
}

/** One conjunct of an ASSUME. */
export interface CompiledAssumption extends Assumption {
  readonly value?: Computed;
}

/** The assumptions under which the spec was checked. assumptions/audit.ts compares each new context with them. */
export interface MPCalSystem {
  readonly assumptions: readonly CompiledAssumption[];
  readonly processes: readonly ProcessDeclaration[];
  /** The ordinary processes, which are not compiled, and the global variables that they change. */
  readonly environment: readonly {
    readonly name: string;
    readonly place: string;
    readonly changes: readonly string[];
  }[];
}
