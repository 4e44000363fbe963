/**
 * Finds the global variables through which the processes of a run affect each other.
 *
 * The spec cannot tell, since all instances name the same variables. The logs can: order 1 uses only `work[1]`, and
 * order 2 only `work[2]`. A variable, or an element of one, *links* its users if there are several, and it is both
 * changed and read. An output that nobody reads links nothing, and neither does a table that nobody changes.
 */
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import type { Log, LoggedAccess, LoggedContext, LoggedEvent } from '../logs/log.ts';
import type { ProcessVariable, SharedVariable } from '../binding/process-variables.ts';
import { variablesOf } from '../binding/process-variables.ts';

/** The library's macros whose reads are taken from the log. Two readers cannot affect each other through them. */
const sources = ['Clock', 'InputChannel'];

/** The accesses of a run to a global variable, or to one of its elements. */
interface Uses {
  /** The names of processes. */
  readonly users: Set<string>;
  readonly macro: string | undefined;
  isRead: boolean;
  isChanged: boolean;
}

export class Sharing {
  private readonly spec: LoggedSpec;
  private readonly variables = new Map<string, ReadonlyMap<string, ProcessVariable>>();
  /** The slots that some access uses without an index. */
  private readonly whole = new Set<number>();
  private readonly events: readonly LoggedEvent[];
  private readonly userOf: (context: LoggedContext) => string;
  private known: ReadonlyMap<string, Uses> | undefined = undefined;

  /** @param userOf Contexts with the same result count as one process. */
  constructor(spec: LoggedSpec, logs: readonly Log[], userOf = ({ name }: LoggedContext): string => name) {
    this.userOf = userOf;
    this.spec = spec;
    this.events = logs.flatMap(({ starts, events }) => [
      ...starts.flatMap(({ initial }) => initial ?? []),
      ...events,
    ]);
  }

  /** Computed on demand, because only runs with instances need them. */
  private get uses(): ReadonlyMap<string, Uses> {
    if (this.known !== undefined) return this.known;
    const all = new Map<string, Uses>();
    for (const event of this.events)
      for (const [{ indices }, { slot }] of this.globalsOf(event))
        if (indices.length === 0) this.whole.add(slot);
    for (const event of this.events)
      for (const [access, variable] of this.globalsOf(event)) {
        const key = this.keyOf(access, variable);
        const uses = all.get(key) ?? {
          users: new Set(),
          macro: variable.macro?.name,
          isRead: false,
          isChanged: false,
        };
        all.set(key, uses);
        uses.users.add(this.userOf(event.context));
        uses.isRead ||= access.kind === 'read';
        uses.isChanged ||= access.kind === 'write' || variable.isChangedByReads;
      }
    return (this.known = all);
  }

  /** True if two processes are linked by more than the tasks and endpoints, of which each instance has its own. */
  get hasCommonData(): boolean {
    return [...this.uses.values()].some(
      (uses) => isLink(uses) && uses.macro !== 'Task' && uses.macro !== 'Endpoint',
    );
  }

  /** Sets of processes that belong together. `instances` has their names by the text of their ids. */
  *links(instances: ReadonlyMap<string, readonly string[]>): Generator<Iterable<string>> {
    for (const uses of this.uses.values()) if (isLink(uses)) yield uses.users;
    // A variable such as `[id \in Orders |-> 0]` has the element only if the instance is there.
    for (const event of this.events)
      for (const [{ indices }] of this.globalsOf(event))
        for (const index of indices) yield [event.context.name, ...(instances.get(toTlaString(index)) ?? [])];
  }

  /** True if another process may have seen a change that the event has made. */
  isVisible(event: LoggedEvent): boolean {
    return (
      !event.isAborted &&
      this.globalsOf(event).some(
        ([access, variable]) =>
          (access.kind === 'write' || variable.isChangedByReads) &&
          isLink(this.uses.get(this.keyOf(access, variable)) as Uses),
      )
    );
  }

  /** A text that is the same for all parameters which stand for one variable. */
  identityOf(context: LoggedContext, parameter: string): string {
    const slot = this.variablesOf(context).get(parameter)?.slot ?? Infinity;
    return slot < this.spec.layout.sharedSize ? `${slot}` : `${context.name} ${parameter}`;
  }

  private keyOf({ indices: [index] }: LoggedAccess, { slot }: SharedVariable): string {
    return index === undefined || this.whole.has(slot) ? `${slot}` : `${slot} ${toTlaString(index)}`;
  }

  private globalsOf({
    context,
    accesses,
  }: LoggedEvent): readonly (readonly [LoggedAccess, SharedVariable])[] {
    const variables = this.variablesOf(context);
    return accesses.flatMap((access) => {
      const variable = variables.get(access.variable);
      if (variable?.kind !== 'shared' || variable.slot >= this.spec.layout.sharedSize) return [];
      return sources.includes(variable.macro?.name ?? '') ? [] : [[access, variable] as const];
    });
  }

  /** The processes of one declaration have the same globals. */
  private variablesOf(context: LoggedContext): ReadonlyMap<string, ProcessVariable> {
    const { layout, population } = this.spec;
    const place = population.places[this.spec.processOf(context)];
    const key = `${place?.declaration}`;
    const variables =
      this.variables.get(key) ?? (place === undefined ? new Map() : variablesOf(place, layout));
    this.variables.set(key, variables);
    return variables;
  }
}

function isLink({ users, isRead, isChanged }: Uses): boolean {
  return users.size > 1 && isRead && isChanged;
}
