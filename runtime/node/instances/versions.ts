/**
 * During a rolling deployment, processes of two versions share the instances. A request from version 1 may then reach
 * an owner of version 2, whose spec could read the same data differently. So data crosses between versions only through
 * a function of the host, and is otherwise refused with INSTANCE_VERSION.
 *
 *     version: 2,
 *     convert: { 1: { input: ({ euros }) => ({ cents: 100 * euros }) } }
 *
 * With these options, the owner accepts a `start` from version 1, and rewrites its input. Conversion only serves older
 * callers: a request from a newer version is always refused. Stored states are a separate matter, which `migrate`
 * handles.
 */
import { reasonOf, synchronous } from '../../kernel/errors.ts';
import { closedFault, rule } from '../../option-faults.ts';
import { ResourceError } from '../../resources/errors.ts';
import {
  TlaValueError,
  asInteger,
  emptyTuple,
  encodeValue,
  fieldOf,
  fromValue,
  isRecord,
  makeRecordFromObject,
  mergeFunctions,
  toValue,
} from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import type { Program } from './program.ts';
import { inDoubt, titleOf } from './requests.ts';
import type { Request, WaitResult } from './requests.ts';
import { instanceOf, stateOf } from './rows.ts';
import type { Instance } from './rows.ts';
import type { InstanceRow } from './table.ts';

/** Converts plain data for the processes of one older version. Without a function, the data passes unchanged. */
export interface Conversion {
  /** From their input of `start` to ours. */
  input?(input: Record<string, unknown>): object;
  /** From their request to ours. */
  request?(request: unknown, endpoint: string): unknown;
  /** From our reply to theirs. */
  reply?(reply: unknown, endpoint: string): unknown;
  /** From our variables of an instance that has ended to theirs, for `wait`. */
  result?(variables: Readonly<Record<string, unknown>>): object;
}

export type Conversions = Readonly<Record<number, Conversion>>;

/** The version of the program that has stored a state. */
export function versionOf(state: Value): number {
  return asInteger(fieldOf(state, 'version'));
}

/** The first mistake in the option `convert`, if any. `own` is the program's version. */
export function conversionsFault(conversions: Conversions | undefined, own: number): string | undefined {
  if (conversions === undefined) return undefined;
  const form = `convert must map versions below ${own} to functions, as in { 1: { input, request, reply, result } }`;
  if (typeof conversions !== 'object' || conversions === null) return form;
  const rules = { input: rule.callback, request: rule.callback, reply: rule.callback, result: rule.callback };
  for (const [version, conversion] of Object.entries(conversions)) {
    if (!/^\d+$/u.test(version) || Number(version) >= own) return `${form}, but has ${version}`;
    const fault = closedFault(conversion, rules, `convert.${version}.`);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

export class Versions {
  readonly own: number;
  private readonly name: string;
  private readonly program: Program;
  private readonly warn: (warning: Error) => void;
  private readonly conversions: Conversions;
  private hasWarned = false;

  constructor(name: string, program: Program, warn: (warning: Error) => void, conversions: Conversions = {}) {
    this.own = program.version;
    this.warn = warn;
    this.name = name;
    this.program = program;
    this.conversions = conversions;
  }

  /**
   * Converts a request from the version `from` to ours. Only `start` and `call` carry data. Throws INSTANCE_VERSION.
   */
  admit(request: Request, from: number | undefined): Request {
    if (from === this.own || (request.op !== 'start' && request.op !== 'call')) return request;
    const { program, own } = this;
    const { self } = request;
    const refusal = (remedy: string, options?: ErrorOptions): Error => {
      const sender = from === undefined ? 'a release that announces none' : `version ${from}`;
      const message = `${titleOf(this.name, self)} belongs to a process of version ${own}, but the request is from ${sender}. It has had no effect. ${remedy}`;
      return new ResourceError('INSTANCE_VERSION', message, options);
    };
    const conversion = this.conversions[from ?? NaN];
    if (conversion === undefined) {
      const option = (from ?? own) < own ? ', or give that program the option convert' : '';
      throw refusal(`Repeat it in a process of version ${own}${option}.`);
    }
    try {
      if (request.op === 'start') {
        const plain = Object.entries(request.input).map(([name, value]) => [name, fromValue(value)] as const);
        const given = synchronous(
          conversion.input ? conversion.input(Object.fromEntries(plain)) : request.input,
        );
        const input = inEitherForm(given, withValuesInFields, (one) => program.inputOf(self, one));
        return { ...request, input };
      }
      const { endpoint, value } = request;
      const given = synchronous(conversion.request ? conversion.request(fromValue(value), endpoint) : value);
      const { requests } = program.typesOf(endpoint, self);
      const admitted = inEitherForm(given, toValue, (one) => requests.toValue(one as never, 'the request'));
      return { ...request, value: admitted };
    } catch (cause) {
      throw refusal(`convert failed: ${reasonOf(cause)}`, { cause });
    }
  }

  /**
   * Converts the spec's answer for a caller of the version `to`. The call has had its effect, so a failure is
   * INSTANCE_IN_DOUBT.
   */
  replyTo({ endpoint, self }: Request & { op: 'call' }, reply: unknown, to: number | undefined): Value {
    const conversion = this.conversions[to ?? NaN];
    if (conversion?.reply === undefined)
      return this.program.typesOf(endpoint, self).replies.toValue(reply as never);
    try {
      return toValue(synchronous(conversion.reply(reply, endpoint)) as Plain, 'the reply');
    } catch (cause) {
      throw inDoubt(this.name, String(self), `convert failed: ${reasonOf(cause)}`, { cause });
    }
  }

  /**
   * On the owner's side: the row to send for a `wait` of the version `reader`. Throws INSTANCE_VERSION if the state is
   * too new for that version.
   */
  resultFor(row: InstanceRow, reader: number | undefined): WaitResult {
    const version = versionOf(stateOf(row));
    if (reader !== undefined && version <= reader) return row;
    const conversion = this.conversions[reader ?? NaN];
    if (conversion === undefined || version > this.own) throw this.tooNew(row);
    try {
      // The conversion starts from our form, also if the instance has ended under a version in between.
      const migrated = this.migrated(row);
      if (conversion.result === undefined) return { ...migrated, isConverted: true };
      const { variables } = instanceOf(migrated, this.program.schemas);
      const converted = toValue(synchronous(conversion.result(variables)) as Plain, 'the result');
      return withVariables(row, reader as number, converted);
    } catch (cause) {
      throw this.tooNew(row, cause);
    }
  }

  /**
   * On the caller's side: the result of `wait`. An instance that has ended is never resumed, so its stored state may be
   * old. Its variables are migrated here for each caller.
   */
  resultOf(row: WaitResult): Instance {
    const { schemas, options } = this.program;
    const stored = instanceOf(row, schemas);
    if (stored.version > this.own && row.isConverted !== true) throw this.tooNew(row);
    if (stored.version >= this.own || options.migrate === undefined) return stored;
    try {
      return instanceOf(this.migrated(row), schemas);
    } catch (cause) {
      // The caller must still learn that the instance has ended, perhaps for this very reason.
      if (stored.error !== undefined) return stored;
      const error = `wait gives ${titleOf(this.name, row.id)} in the form of version ${stored.version}, because ${reasonOf(cause)}`;
      if (!this.hasWarned) this.warn(new ResourceError('INSTANCE_VERSION', error, { cause }));
      this.hasWarned = true;
      return { ...stored, error };
    }
  }

  /** The row with its variables migrated to our version. Throws if the state does not fit. */
  private migrated(row: InstanceRow): InstanceRow {
    const state = stateOf(row);
    if (versionOf(state) === this.own) return row;
    return withVariables(row, this.own, makeRecordFromObject(this.program.fit(state).state.variables));
  }

  private tooNew(row: InstanceRow, cause?: unknown): ResourceError {
    const failure = cause === undefined ? '' : ` convert failed: ${reasonOf(cause)}`;
    const message = `${titleOf(this.name, row.id)} has the status ${row.status}, but a state of version ${versionOf(stateOf(row))}. Ask a process of that version for the result.${failure}`;
    return new ResourceError('INSTANCE_VERSION', message, { cause });
  }
}

/**
 * A conversion gets its data without a type, so a function on 1..n arrives as an array. It may pass that on, or return the
 * Map that the type asks for. If neither form fits, this throws the error on the type's own form.
 */
function inEitherForm<Admitted>(
  given: unknown,
  untyped: (plain: Plain) => unknown,
  admit: (given: unknown) => Admitted,
): Admitted {
  try {
    return admit(given);
  } catch (error) {
    if (!(error instanceof TlaValueError)) throw error;
    try {
      return admit(untyped(given as Plain));
    } catch {
      throw error;
    }
  }
}

function withValuesInFields(input: Plain): Record<string, Value> {
  const fields = Object.entries(input) as [string, Plain][];
  return Object.fromEntries(fields.map(([name, plain]) => [name, toValue(plain)]));
}

function withVariables(row: InstanceRow, version: number, variables: Value): InstanceRow {
  if (variables !== emptyTuple && !isRecord(variables))
    throw new TypeError('the result must be an object with the variables');
  const changes = makeRecordFromObject({ version, variables });
  return { ...row, state: encodeValue(mergeFunctions(changes, stateOf(row))) };
}
