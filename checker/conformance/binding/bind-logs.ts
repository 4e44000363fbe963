/**
 * Resolves the names in logs against a spec, once, so that the search works on numbers.
 *
 *   in the log              in a `BoundEvent`
 *   ASender("a")            the index of a process
 *   ASender.send            the index of a step
 *   a write to net["box"]   the part boxes["box"], marked as changed
 *
 * Binding takes two passes over the timeline. The first sorts each event's accesses into local and shared ones, and
 * notes how each variable is indexed. Only then can parts be numbered, which the second does.
 *
 * A process or a variable that the spec lacks is an error in the input, and throws LogProblem. An unknown label is left
 * to the replay, which rejects the event.
 */
import { isMailbox, modelLabel } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import { digestOf } from '../../../runtime/tracing/index.ts';
import type { Assumptions } from '../../config/assumptions.ts';
import type { BoundEvent, LocalAccess, SharedAccess } from './bound-event.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import { Exemptions } from './exemptions.ts';
import type { History } from '../logs/history.ts';
import { historiesOf } from '../logs/histories.ts';
import type { Log, LogPlace, LoggedAccess, LoggedEvent } from '../logs/log.ts';
import { Digest, LogProblem, adoptingParameterOf, isLogged, splitName } from '../logs/log.ts';
import { unsentAccesses } from './lost-outputs.ts';
import { Parts } from './parts.ts';
import type { ProcessVariable, SharedVariable } from './process-variables.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';
import type { TimelineEvent } from '../logs/timeline.ts';
import { idNamesOf } from '../run-time-ids.ts';
import { timelineOf } from '../logs/timeline.ts';
import type { Unjudged } from './unjudged.ts';
import { withoutUnjudged } from './unjudged.ts';

/** The events of all logs, resolved in a spec. */
export interface BoundLogs {
  /** The events of each process of the spec. */
  readonly events: readonly (readonly BoundEvent[])[];
  /** The same events, causes first. */
  readonly timeline: readonly BoundEvent[];
  readonly unjudged: readonly Unjudged[];
  /** The parts that missing or unjudged events may have changed by reading, as when they took a message. */
  readonly unjudgedReads: readonly { readonly reader: string; readonly part: number }[];
  readonly parts: Parts;
  /** All histories, including their unjudged events. */
  readonly histories: readonly History[];
  /** The judged lives of each process, oldest first. */
  readonly lives: ReadonlyMap<number, readonly History[]>;
  /** The names of the processes without a log. */
  readonly absent: readonly string[];
  /** The names under `inputs` that no judged event reads. */
  readonly idleInputs: readonly string[];
  /** The slots of replicated variables. No crash of one node changes them. */
  readonly replicated: ReadonlySet<number>;
}

/** The accesses of an event before parts are numbered. */
interface SortedAccesses {
  readonly localAccesses: LocalAccess[];
  readonly shared: { readonly access: LoggedAccess; readonly target: SharedVariable }[];
}

/**
 * Other sections use these resources during a slow commit, so a read may be older than the state in which its section
 * commits. A read that the log marks as overtaken is taken as given, like an input.
 */
const neverLocked = new Set<string | undefined>(['Clock', 'Timer', 'ElectionTimer', 'FailureDetector']);

function passesNothingOn(model: string | undefined, kind: LoggedAccess['kind']): boolean {
  return neverLocked.has(model) || model === 'Dummy' || (model === 'Crdt' && kind === 'read');
}

const outputChannels = new Set<string | undefined>(['OutputChannel', 'SingleOutputChannel']);

/** The models of these resources yield whatever the log says that a read gave, so they need that value in full. */
const fedByHost = new Set<string | undefined>(['Endpoint', 'Task', 'InputChannel']);

const otherSpecHint = 'Check that the program was built from this version of the spec.';

/** Resolves the processes, labels and variables of logs. Throws LogProblem for names that the spec lacks. */
export function bindLogs(
  logs: readonly Log[],
  spec: LoggedSpec,
  replayer: EventReplayer,
  assumptions: Assumptions,
): BoundLogs {
  return new Binder(spec, replayer, assumptions).bind(logs);
}

/** True for a variable that a read changes, such as a mailbox. */
export function isConsumed(variable: ProcessVariable | undefined): variable is SharedVariable {
  return variable?.kind === 'shared' && variable.isChangedByReads;
}

class Binder {
  private readonly spec: LoggedSpec;
  private readonly replayer: EventReplayer;
  private readonly exemptions: Exemptions;
  private readonly parts = new Parts();
  /** For each process, the variable that each reference parameter of a procedure is currently bound to. */
  private readonly procedureReferences: readonly Map<string, string>[];
  /** Inputs by digest: the recorder writes a long input in full only once. */
  private readonly inputs = new Map<string, Value>();
  private readonly replicated = new Set<number>();
  /** The last event of each log that lacks a normal end. */
  private readonly lastEvents = new Set<LoggedEvent | undefined>();
  /** The accesses whose outputs never reached the host; see lost-outputs.ts. */
  private unsent: ReadonlySet<LoggedAccess> = new Set();
  private isSetBack = false;

  constructor(spec: LoggedSpec, replayer: EventReplayer, assumptions: Assumptions) {
    this.spec = spec;
    this.replayer = replayer;
    this.procedureReferences = this.spec.processes.map(() => new Map());
    const variables = replayer.variables.flatMap((own) => [...own.values()]);
    this.exemptions = new Exemptions(
      assumptions,
      variables.flatMap((variable) => (variable.kind === 'shared' ? variable.names : [])),
      replayer.sections.steps.map(({ label }) => label),
    );
  }

  bind(logs: readonly Log[]): BoundLogs {
    this.isSetBack = logs.some(({ isSetBack }) => isSetBack === true);
    const histories = historiesOf(logs);
    this.unsent = unsentAccesses(histories, logs);
    const present = new Set(histories.map((history) => this.processOf(history)));
    const { judged, unjudged } = withoutUnjudged(histories);
    for (const { events, stop } of judged) if (stop?.reason !== 'end') this.lastEvents.add(events.at(-1));
    const ordered = timelineOf(judged, this.spec.processes.length, (history) => this.processOf(history));
    const sortedAccesses = ordered.map((event) => this.sortAccesses(event));
    const timeline = ordered.map((event, index) =>
      this.bound(event, sortedAccesses[index] as SortedAccesses),
    );
    const events = this.spec.processes.map((): BoundEvent[] => []);
    for (const event of timeline) events[event.process]?.push(event);
    const lives = new Map<number, History[]>();
    for (const history of judged) {
      const process = this.processOf(history);
      lives.set(process, [...(lives.get(process) ?? []), history]);
    }
    return {
      events,
      timeline,
      unjudged,
      unjudgedReads: this.unjudgedReads(histories, unjudged),
      parts: this.parts,
      histories,
      lives,
      absent: this.replayer.names.filter((_, process) => !present.has(process)),
      idleInputs: [...this.exemptions.idleInputs],
      replicated: this.replicated,
    };
  }

  /** An incomplete process may have consumed from the parts that its log shows, and from those with no known consumer. */
  private unjudgedReads(
    histories: readonly History[],
    unjudged: readonly Unjudged[],
  ): BoundLogs['unjudgedReads'] {
    if (unjudged.length === 0) return [];
    const consumers = this.consumersByPart(histories);
    const incomplete = new Set(unjudged.flatMap(({ first, missing }) => [first.context, missing]));
    return [...incomplete].flatMap((context) =>
      [...(this.replayer.variables[this.spec.processOf(context)]?.values() ?? [])]
        .filter(isConsumed)
        .flatMap(({ slot }) => this.parts.partsOf(slot))
        .filter((part) => consumers[part]?.has(context.name) ?? true)
        .map((part) => ({ reader: context.name, part })),
    );
  }

  /** By part, the names of the processes whose logs show a read that changes it. */
  private consumersByPart(histories: readonly History[]): readonly ReadonlySet<string>[] {
    const consumers: Set<string>[] = [];
    for (const { context, events } of histories) {
      const variables = this.replayer.variables[this.spec.processOf(context)];
      for (const { kind, variable: name, indices } of events.flatMap(({ accesses }) => accesses)) {
        const variable = variables?.get(name);
        if (kind === 'read' && isConsumed(variable))
          (consumers[this.parts.numberOf(variable.slot, indices)] ??= new Set()).add(context.name);
      }
    }
    return consumers;
  }

  private processOf({ context, place, start }: History): number {
    const { archetype, name } = context;
    const found = this.spec.processOf(context);
    if (found >= 0) return found;
    const archetypes = new Set(this.spec.layout.declarations.map(({ body }) => body.name));
    if (!archetypes.has(archetype))
      throw new LogProblem(
        place,
        `The log is from ${name}, but ${this.spec.name} runs only ${[...archetypes].join(', ')}. ${otherSpecHint}`,
      );
    const selves = this.spec.processes
      .filter((process) => process.archetype === archetype)
      .map((process) => toTlaString(process.self));
    const flags = idNamesOf(this.spec.compiled.bound.spec, archetype).map((set) => `--ids ${set}`);
    const fromLogs = flags.length === 0 ? '' : `, or take the ids from the logs with ${flags.join(' or ')}`;
    const remedy =
      start?.stay === undefined
        ? `Set the constants of the run with -c or --const${fromLogs}.`
        : 'Declare the instances once, as in "process (Order \\in Orders)" with a constant or definition Orders. Validation then sets that to the logged ids.';
    throw new LogProblem(
      place,
      `The log is from ${name}, but the configuration gives ${archetype} the ids {${selves.join(', ')}}. ${remedy}`,
    );
  }

  private sortAccesses({ logged, process }: TimelineEvent): SortedAccesses {
    const variables = this.replayer.variables[process] as ReadonlyMap<string, ProcessVariable>;
    const sorted: SortedAccesses = { localAccesses: [], shared: [] };
    const [owner] = splitName(logged.label);
    const isInProcedure = owner !== logged.context.archetype;
    // PGo logs a call or a return as an access to the stack, followed by the variables of the procedure.
    let isCalling = false;
    for (const access of logged.accesses) {
      const { kind, variable: name, value } = access;
      if (name === '.stack') {
        isCalling = true;
        continue;
      }
      const adopting = adoptingParameterOf(name);
      const variable = variables.get(adopting ?? name);
      if (variable === undefined)
        throw new LogProblem(
          logged.place,
          `The event ${kind}s ${name}, which ${this.spec.name} does not have. ${otherSpecHint}`,
        );
      // Our recorder logs a local variable only when a procedure uses it by reference.
      const isDirect =
        logged.context.life === '' && (isCalling || !isInProcedure || splitName(name)[0] === owner);
      if (adopting !== undefined) {
        // The spec keeps such a variable on its stack, so the parameter's slot stands for all of it.
        this.parts.note(variable.slot, []);
        const target: SharedVariable = {
          kind: 'shared',
          slot: variable.slot,
          names: [name],
          isChangedByReads: false,
        };
        sorted.shared.push({ access, target });
      } else if (variable.kind === 'local' && isDirect) {
        sorted.localAccesses.push({ ...access, slot: variable.slot });
      } else if (variable.kind === 'procedureReference' && isCalling) {
        if (kind === 'write')
          this.procedureReferences[process]?.set(
            name,
            typeof value === 'string' ? value.replace(/^&/, '') : '',
          );
      } else {
        const target = variable.kind === 'shared' ? variable : this.targetOf(name, process, logged.place);
        this.parts.note(target.slot, access.indices);
        sorted.shared.push({ access, target });
      }
    }
    return sorted;
  }

  /** Follows the reference parameters of procedures to the variable behind them. */
  private targetOf(name: string, process: number, place: LogPlace): SharedVariable {
    const chain = new Set([name]);
    for (const current of chain) {
      const variable = this.replayer.variables[process]?.get(current);
      if (variable?.kind === 'shared') return variable;
      if (variable?.kind === 'local')
        return { kind: 'shared', slot: variable.slot, names: [current], isChangedByReads: false };
      chain.add(this.procedureReferences[process]?.get(current) ?? current);
    }
    throw new LogProblem(
      place,
      `The event uses ${name}, but the log has no call that binds it. Use the whole log.`,
    );
  }

  private bound(
    { logged, process, position, causes, vectorClock, restarted, isRerun, entered }: TimelineEvent,
    sorted: SortedAccesses,
  ): BoundEvent {
    const [owner, label] = splitName(logged.label);
    const { layout } = this.spec;
    const touched = new Map<number, boolean>();
    const proposed =
      logged.proposes === undefined ? undefined : this.targetOf(logged.proposes, process, logged.place).slot;
    if (proposed !== undefined) this.replicated.add(proposed);
    // A later line gives the outcome of a proposal. If the log ends first, the proposal may or may not have committed.
    const slotInDoubt = this.lastEvents.has(logged) ? proposed : undefined;
    // The reads of an unconfirmed attempt may be stale, so they prove nothing.
    const isIgnored = logged.isUnconfirmed === true && slotInDoubt === undefined;
    // But such a line may be the only one that has a long value in full.
    if (isIgnored) for (const { access } of sorted.shared) if (access.kind === 'read') this.inFull(access);
    const shared = (isIgnored ? [] : sorted.shared).map(
      ({ access, target: { slot, names, isChangedByReads, isOutput = false, macro } }): SharedAccess => {
        const { kind, indices, isMessage, replica } = access;
        const part = this.parts.numberOf(slot, indices);
        const isOvertaken =
          logged.overtaken?.includes(access.variable) === true && neverLocked.has(macro?.name);
        const isInput = kind === 'read' && (this.exemptions.isInput(names) || isOvertaken);
        const changes = (!logged.isAborted || slot === slotInDoubt) && (kind === 'write' || isChangedByReads);
        if (!isInput) touched.set(part, changes || touched.get(part) === true);
        const isModelled = kind === 'read' && isMessage !== true && macro?.validate !== undefined;
        let { value } = access;
        if (isInput || (isModelled && fedByHost.has(macro?.name))) value = this.inputOf(access, logged.place);
        else if (isModelled) value = this.inFull(access);
        const known = this.exemptions.knownDifference(names, label, (declared) => isLogged(declared, value));
        return {
          kind,
          variable: names[0],
          indices,
          value,
          part,
          isInput,
          known,
          isMessage,
          facts: this.isSetBack && macro?.name === 'Clock' ? { isSetBack: true } : replica,
          isModelled,
          isOutput: isOutput && kind === 'write',
          isSend: kind === 'write' && (isMailbox(macro?.name) || outputChannels.has(macro?.name)),
          passesNothingOn: passesNothingOn(macro?.name, kind),
          isUnsent: kind === 'write' && macro?.unsent !== undefined && this.unsent.has(access),
        };
      },
    );
    const { sections } = this.replayer;
    const step = sections.stepAt(process, modelLabel(layout, owner, label));
    return {
      logged,
      process,
      position,
      causes,
      vectorClock,
      restarted,
      isRerun,
      entered,
      step: sections.steps[step ?? -1]?.owner === owner ? step : undefined,
      label: modelLabel(layout, owner, label),
      next: logged.next === undefined ? undefined : modelLabel(layout, ...splitName(logged.next)),
      locals: (logged.locals ?? []).flatMap((access) => {
        const slot = this.replayer.variables[process]?.get(access.variable)?.slot;
        return slot === undefined ? [] : [{ ...access, slot }];
      }),
      localAccesses: sorted.localAccesses,
      shared,
      touched: [...touched].map(([part, isWritten]) => ({ part, isWritten })),
      slotInDoubt,
      isAssumed: false,
      onlyReads: false,
    };
  }

  /**
   * The value of a read, with a digest replaced by the value if an earlier read had it in full. `M_Validate` needs
   * that.
   */
  private inFull({ value }: LoggedAccess): LoggedAccess['value'] {
    if (value instanceof Digest) return this.inputs.get(value.text) ?? value;
    if (typeof value !== 'number') this.inputs.set(digestOf(value), value);
    return value;
  }

  /** The value of an input. The spec cannot compute it, so a digest without an earlier full value throws LogProblem. */
  private inputOf({ variable, value }: LoggedAccess, place: LogPlace): Value {
    if (!(value instanceof Digest)) {
      this.inputs.set(digestOf(value), value);
      return value;
    }
    const earlier = this.inputs.get(value.text);
    if (earlier !== undefined) return earlier;
    throw new LogProblem(
      place,
      `The log has only a digest of the input ${variable}. Record a run with smaller values.`,
    );
  }
}
