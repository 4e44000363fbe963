/**
 * Reads the files of our own recorder, which docs/testing/recording.md describes.
 *
 * A file has a header, and then a line for each attempt. Other lines add facts that the recorder learns later, such as
 * the release of an output. Those are collected in the header's `LoggedStart`, so that later stages find all facts
 * about a context in one place.
 *
 * Logs of earlier releases must stay readable, so every field that was added later is optional.
 */
import { storedStateOf } from '../../../../runtime/kernel/index.ts';
import type { StoredState } from '../../../../runtime/kernel/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { TlaEvaluationError, makeSet, makeTuple } from '../../../../runtime/tla/index.ts';
import { traceFormat } from '../../../../runtime/tracing/index.ts';
import type { LogPlace, LoggedAccess, LoggedEvent, LoggedStart, LoggedStay, LoggedStop } from '../log.ts';
import { Digest, LogProblem } from '../log.ts';
import { failureIn } from './failures.ts';
import type { Fields, Interner } from './fields.ts';
import { badField, isCount, isFields, listIn, textIn } from './fields.ts';

/** Reads the lines that follow one header of our own recorder. */
export class RecordedLines {
  readonly start: LoggedStart;
  /** The program's start in Unix milliseconds. The times of the lines count from it. */
  private readonly origin: number;
  /** The context's key in clocks. */
  private readonly key: string;
  private readonly interner: Interner;
  /** The values of the variables before the next event, which takes them over. */
  private locals: readonly LoggedAccess[] | undefined = undefined;

  constructor(header: Fields, place: LogPlace, interner: Interner) {
    const {
      version,
      context,
      node,
      origin,
      start,
      constants,
      params = {},
      spec,
      digest,
      durable,
      resumed,
      stored = [],
      volatile = [],
      recovered,
    } = header;
    if (typeof version !== 'number') throw badField('version', 'a number', place);
    if (version !== traceFormat.version)
      throw new LogProblem(
        place,
        `The log has format version ${version}, but this mpcal-ts reads version ${traceFormat.version}. Use the mpcal-ts that recorded it.`,
      );
    if (typeof origin !== 'number') throw badField('origin', 'a number', place);
    this.origin = origin;
    this.interner = interner;
    interner.allowsMixedKinds ||= 'standIns' in header;
    this.key = textIn(context, 'context', place);
    this.start = {
      context: interner.namedContext(this.key, place),
      place,
      time: this.time(start, 'start', place),
      constants: textsIn(constants, 'constants', place),
      params: textsIn(params, 'params', place),
      spec:
        digest === undefined
          ? undefined
          : { name: textIn(spec, 'spec', place), digest: textIn(digest, 'digest', place) },
      isDurable: durable === true,
      isResumed: resumed === true,
      standIns: 'standIns' in header ? namesIn(header['standIns'], 'standIns', place) : undefined,
      standInRecords:
        'standInRecords' in header ? namesIn(header['standInRecords'], 'standInRecords', place) : undefined,
      isFresh: header['fresh'] === true,
      node: node === undefined ? undefined : textIn(node, 'node', place),
      isNested: header['nested'] === true,
      stored: namesIn(stored, 'stored', place),
      volatile: namesIn(volatile, 'volatile', place),
      recovered: recovered === undefined ? undefined : namesIn(recovered, 'recovered', place),
      stay: header['instance'] === true ? stayIn(header, place) : undefined,
      found: [],
      unchanged: [],
      waived: namesIn(header['waived'] ?? [], 'waived', place),
      assumptions: listIn(header['assumptions'] ?? [], 'assumptions', place).map((one) =>
        namesIn(one, 'assumptions', place),
      ),
    };
    if ('resources' in header) this.readResources(header, place);
  }

  /** Reads the resources of the header, or a later element of a map. */
  readResources({ resources }: Fields, place: LogPlace): void {
    if (!isFields(resources)) throw badField('resources', 'an object', place);
    const known = (this.start.resources ??= new Map());
    for (const [parameter, list] of Object.entries(resources)) {
      const added = listIn(list, 'resources', place).map((resource) => {
        const { kind, models, replicas } = Object(resource) as Fields;
        return {
          kind: textIn(kind, 'kind', place),
          replicas: replicas === undefined ? replicas : namesIn(replicas, 'replicas', place),
          models: models === undefined ? models : namesIn(models, 'models', place),
        };
      });
      known.set(parameter, [...(known.get(parameter) ?? []), ...added]);
    }
  }

  event(fields: Fields, place: LogPlace): LoggedEvent {
    const { label, choices, accesses, next, waits, unconfirmed, proposes, held, clock, end } = fields;
    const { interner, locals } = this;
    const { context } = this.start;
    this.locals = undefined;
    if (!Array.isArray(choices) || !choices.every(isCount))
      throw badField('choices', 'a list of numbers', place);
    if (!isFields(clock)) throw badField('clock', 'an object of counts', place);
    const entries = Object.entries(clock).map(([key, count]) => {
      if (!isCount(count)) throw badField('clock', 'an object of counts', place);
      return { context: interner.namedContext(key, place), count };
    });
    if (!entries.some((entry) => entry.context === context))
      throw new LogProblem(
        place,
        `The event does not belong to ${context.name}, which the header names. Keep one file for each context.`,
      );
    return {
      context,
      place,
      label: interner.name(label, 'label', place),
      next: next === null ? undefined : interner.name(next, 'next', place),
      isAborted: next === null,
      isWaiting: waits === true,
      isUnconfirmed: unconfirmed === true,
      proposes: proposes === undefined ? undefined : interner.name(proposes, 'proposes', place),
      isHeld: held === true,
      overtaken: fields.overtaken === undefined ? undefined : listIn(fields.overtaken, 'overtaken', place),
      locals,
      accesses: listIn(accesses, 'accesses', place).map((access) =>
        this.access(access, place, clock[this.key]),
      ),
      clock: entries,
      choices,
      time: this.time(end, 'end', place),
    };
  }

  /** Reads the variables with which a durable archetype begins, and the accesses of any archetype's initial values. */
  readLocals({ locals, initial }: Fields, place: LogPlace): void {
    if (initial !== undefined) {
      if (!isFields(initial)) throw badField('initial', 'an object', place);
      const label = `${this.start.context.archetype}.(start)`;
      const event = this.event({ ...initial, label, next: label, choices: [] }, place);
      if (event.accesses.some(({ kind }) => kind === 'write'))
        throw badField('initial', 'an object whose accesses are reads', place);
      this.start.initial = { ...event, label: '(start)', next: undefined };
    }
    this.locals = [...textsIn(locals, 'locals', place)].map(([name, text]) =>
      this.access(['read', name, [], text], place),
    );
  }

  /** Reads the stored state from which the context resumes. Its first event must find the spec in that state too. */
  readResumedState({ resumes, migrated, anew }: Fields, place: LogPlace): void {
    // The spec computes the initial values itself.
    if (anew === true) {
      this.start.isAnew = true;
      return;
    }
    // The state was too large for the log.
    if (resumes === null) return;
    let state: StoredState<Value>;
    try {
      state = storedStateOf(this.interner.value(resumes, 'resumes', place), (value) => value);
    } catch (error) {
      if (error instanceof TlaEvaluationError) throw badField('resumes', 'the state of an archetype', place);
      throw error;
    }
    this.start.resumed = { state, isMigrated: migrated === true };
    // The spec's variables are those of the latest call of each procedure.
    const owners = new Map([
      [state.archetype, state.variables],
      ...state.calls.map(({ procedure, variables }) => [procedure, variables] as const),
    ]);
    const reads = [...owners].flatMap(([owner, variables]) =>
      Object.entries(variables).map(([name, value]): LoggedAccess => ({
        kind: 'read',
        variable: `${owner}.${name}`,
        indices: [],
        value,
        old: undefined,
        isMessage: false,
      })),
    );
    this.locals = [...(this.locals ?? []), ...reads];
  }

  /** Reads the value with which a durable resource was opened. */
  readFoundValue({ found }: Fields, place: LogPlace): void {
    this.start.found?.push(this.access(['read', ...listIn(found, 'found', place).slice(0, 3)], place));
  }

  /** Reads that the node has refused a message. */
  readLoss({ lost }: Fields, place: LogPlace): void {
    this.start.loss ??= textIn(lost, 'lost', place);
  }

  /** Reads that the program has skipped a line of its input. */
  readSkippedLine({ skipped }: Fields, place: LogPlace): void {
    const first = this.start.skipped?.first ?? textIn(skipped, 'skipped', place);
    this.start.skipped = { first, count: (this.start.skipped?.count ?? 0) + 1 };
  }

  /** Reads the number of an event that stored nothing. */
  readUnchanged({ unchanged }: Fields, place: LogPlace): void {
    if (!isCount(unchanged)) throw badField('unchanged', 'the number of an event', place);
    this.start.unchanged?.push(unchanged);
  }

  /** Reads the number of the last event whose messages and outputs have left. */
  readRelease({ released }: Fields, place: LogPlace): void {
    if (!isCount(released)) throw badField('released', 'the number of an event', place);
    this.start.released = released;
  }

  /** Reads that an output waits for the host, or has reached it. */
  readQueued(stage: 'queued' | 'taken', fields: Fields, place: LogPlace): void {
    const [count, position] = listIn(fields[stage], stage, place);
    if (!isCount(count) || !isCount(position))
      throw badField(stage, 'the numbers of an event and of an access', place);
    (this.start[stage] ??= []).push([count, position]);
  }

  stop({ stopped: reason, message = '', failure, default: isDefault }: Fields, place: LogPlace): LoggedStop {
    if (reason !== 'end' && reason !== 'failure' && reason !== 'limit')
      throw badField('stopped', '"end", "failure" or "limit"', place);
    const text = textIn(message, 'message', place);
    return {
      context: this.start.context,
      place,
      reason,
      message: text,
      failure: reason === 'failure' ? failureIn(failure, text, place) : undefined,
      isDefault: isDefault === true,
    };
  }

  private access(access: unknown, place: LogPlace, count?: unknown): LoggedAccess {
    const { interner } = this;
    const [kind, variable, indices, value, seen] = Array.isArray(access) ? (access as unknown[]) : [];
    if (kind !== 'read' && kind !== 'receive' && kind !== 'write')
      throw badField('accesses', 'a list of [kind, variable, indices, value]', place);
    return {
      kind: kind === 'write' ? 'write' : 'read',
      variable: interner.name(variable, 'variable', place),
      indices: listIn(indices, 'indices', place).map((index) => interner.value(index, 'indices', place)),
      value:
        typeof value === 'string' && value.startsWith('#')
          ? new Digest(value)
          : interner.value(value, 'value', place),
      old: undefined,
      isMessage: kind === 'receive',
      replica: seen === undefined ? undefined : this.replica(seen, count, place),
    };
  }

  /** The facts for a CRDT's `M_Validate`: the id of this event, and the writing events that its replica had merged. */
  private replica(seen: unknown, count: unknown, place: LogPlace): LoggedAccess['replica'] {
    if (!isFields(seen) || !Object.values(seen).every(isCount) || !isCount(count))
      throw badField('accesses', 'a list in which a fifth part is an object of counts', place);
    const events = Object.entries(seen).map(([key, last]) => makeTuple(key, last as number));
    return { event: makeTuple(this.key, count), seen: makeSet(events) };
  }

  private time(microseconds: unknown, field: string, place: LogPlace): number {
    if (typeof microseconds !== 'number') throw badField(field, 'a number', place);
    return this.origin + microseconds / 1000;
  }
}

function stayIn({ name, owner, after, shared = [] }: Fields, place: LogPlace): LoggedStay {
  const [, life, count] =
    after === undefined ? [] : (/^(\w+):(\d+)$/.exec(textIn(after, 'after', place)) ?? []);
  if (after !== undefined && life === undefined)
    throw badField('after', 'an event, such as "4f2a_s1:7"', place);
  return {
    name: name === undefined ? undefined : textIn(name, 'name', place),
    owner: owner === undefined ? undefined : textIn(owner, 'owner', place),
    after: life === undefined ? undefined : { life, count: Number(count) },
    shared: namesIn(shared, 'shared', place),
  };
}

function namesIn(names: unknown, field: string, place: LogPlace): readonly string[] {
  return listIn(names, field, place).map((name) => textIn(name, field, place));
}

function textsIn(fields: unknown, field: string, place: LogPlace): ReadonlyMap<string, string> {
  if (!isFields(fields)) throw badField(field, 'an object', place);
  return new Map(Object.entries(fields).map(([name, text]) => [name, textIn(text, name, place)]));
}
