/**
 * The errors and warnings of the kernel, and helpers that describe whatever a host's code throws.
 *
 * A host must be able to tell failures apart without reading their text. So each class has a `code` that never changes,
 * and docs/reference/errors.md lists them. JavaScript can throw any value, so the helpers assume nothing about it.
 */
import { TlaEvaluationError, isTuple, toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { isStackOverflow } from '../tla/value.ts';

/** The host program configured a context incorrectly. Detected before anything runs. */
export class ContextConfigError extends Error {
  readonly code = 'CONTEXT_CONFIG';

  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ContextConfigError';
  }
}

/**
 * A constant or a resource is not what the check assumed, or cannot be compared with it. A strict node throws it for a
 * broken assumption, and any other node warns.
 */
export class AssumptionError extends Error {
  readonly code: 'ASSUMPTION_BROKEN' | 'ASSUMPTION_UNCHECKED';

  constructor(code: AssumptionError['code'], message: string) {
    super(message);
    this.name = 'AssumptionError';
    this.code = code;
  }
}

/** The stored state of a durable archetype does not fit the spec. Nothing on disk has changed. */
export class StoredStateError extends Error {
  readonly code = 'STORED_STATE_DIFFERS';
  /** One sentence for each difference. */
  readonly differences: readonly string[];
  /** True if the remedy is the archetype's option `migrate`. */
  readonly asksForMigrate: boolean;

  constructor(
    heading: string,
    differences: readonly string[],
    remedy: string,
    options?: ErrorOptions & { readonly asksForMigrate?: boolean },
  ) {
    super([heading, ...differences.map((difference) => `  - ${difference}`), remedy].join('\n'), options);
    this.name = 'StoredStateError';
    this.differences = differences;
    this.asksForMigrate = options?.asksForMigrate === true;
  }
}

/** Returns the result of a host's function that the caller cannot await. Throws a TypeError if it is a promise. */
export function synchronous<Result>(result: Result): Result {
  const promise = result as Partial<PromiseLike<unknown>> | null | undefined;
  if (typeof promise?.then !== 'function') return result;
  // An unhandled rejection would end the process.
  void promise.then(undefined, () => {});
  throw new TypeError('it must not be async. Load the data that it needs beforehand.');
}

/** The message of whatever was thrown. An object without one is shown as JSON. Never throws. */
export function reasonOf(thrown: unknown): string {
  try {
    // An error of another realm, as under Jest, is no instance of Error.
    const { message } = Object(thrown) as { message?: unknown };
    if (typeof message === 'string') return message;
    const text = String(thrown);
    return text === '[object Object]' ? JSON.stringify(thrown) : text;
  } catch {
    return 'an object that cannot be shown';
  }
}

const deepestCause = 8;

/** Adds the reasons that libraries keep in `cause` and `errors`, as in `fetch failed: connect ECONNREFUSED`. */
export function reasonWithCauses(thrown: unknown, outer: readonly unknown[] = []): string {
  const own = reasonOf(thrown);
  const chain = [...outer, thrown];
  const {
    cause,
    errors,
    name = '',
  } = Object(thrown) as { cause?: unknown; errors?: unknown; name?: unknown };
  const causes = (outer.length < deepestCause ? [cause, errors].flat() : [])
    .filter((one) => one !== undefined && one !== null && !chain.includes(one))
    .map((one) => reasonWithCauses(one, chain))
    .filter((text) => !own.includes(text));
  const parts = [own, [...new Set(causes)].join('; ')].filter((text) => text !== '');
  return parts.join(': ') || String(name);
}

/** Wraps a thrown value in an Error, unless it already is one. */
export function errorOf(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(reasonOf(thrown), { cause: thrown });
}

/** The process has nothing left to do, but the host program is still waiting for a context to finish. */
export class DeadlockError extends Error {
  readonly code = 'DEADLOCK';
  /** The label at which the context is blocked. Undefined if it has ended and is waiting for a consumer. */
  readonly label: string | undefined;
  readonly self: Value;

  constructor(archetype: string, label: string | undefined, self: Value) {
    const process = `${archetype} of process ${toTlaString(self)}`;
    super(
      label === undefined
        ? `${process} has ended, but a consumer of its output never finishes: nothing is left that could happen`
        : `${process} waits at ${label} for ever: no other context can run, and no timer or connection is left that could wake it`,
    );
    this.name = 'DeadlockError';
    this.label = label;
    this.self = self;
  }
}

/**
 * An assertion, expression or resource failed in a running archetype. This error gives the location, and `cause` the
 * reason.
 */
export class ArchetypeError extends Error {
  readonly code = 'ARCHETYPE_FAILED';
  /** The label whose step failed, such as `AServer.serverLoop`. */
  readonly label: string;
  readonly self: Value;

  constructor(label: string, self: Value, cause: unknown) {
    super(`${label} of process ${toTlaString(self)} failed: ${reasonOf(cause)}${adviceOn(cause)}`, { cause });
    this.name = 'ArchetypeError';
    this.label = label;
    this.self = self;
  }
}

/** The remedy for a failure that programs meet, but checks do not. The engine's message on a full stack gives none. */
function adviceOn(cause: unknown): string {
  if (
    cause instanceof TlaEvaluationError &&
    cause.code === 'not-a-set' &&
    cause.values.slice(-1).some(isTuple)
  )
    return '\n  If that value comes from your host, pass new Set([...]). An array is a sequence.';
  if (!isStackOverflow(cause)) return '';
  return '. A recursive operator, or a nested value, has thousands of levels. Use a fold such as FoldLeft or tail recursion, and keep a history in a sequence.';
}

/** A section is blocked because the host gave it something that is not a TLA+ value. */
export class RefusedValueWarning extends Error {
  readonly code = 'VALUE_REFUSED';

  constructor(label: string, self: Value, cause: Error) {
    super(`${label} of process ${toTlaString(self)} waits for a valid value: ${cause.message}`, { cause });
    this.name = 'RefusedValueWarning';
  }
}

/** An expression has a value, but probably not the one that its author meant. */
export class EvaluationWarning extends Error {
  readonly code = 'EVALUATION_WARNING';

  constructor(place: string, message: string) {
    super(`${place}: ${message}`);
    this.name = 'EvaluationWarning';
  }
}

/** A step has waited long for a fair branch, and has not tried its other branches meanwhile. */
export class SlowBranchWarning extends Error {
  readonly code = 'SLOW_BRANCH';

  constructor(step: string, waitedMilliseconds: number) {
    super(
      `${step} has waited ${Math.round(waitedMilliseconds)} ms for a slow or locked resource of a fair branch, so its other ` +
        'branches could not run. Such waits may recur, and grow until the resource answers in time. If the other branches ' +
        'are urgent, as a heartbeat is, give them a process of their own, or remove @fair.',
    );
    this.name = 'SlowBranchWarning';
  }
}

/** A durable archetype changes a variable that a restart resets. */
export class VolatileVariableWarning extends Error {
  readonly code = 'VARIABLE_NOT_DURABLE';

  constructor(message: string) {
    super(message);
    this.name = 'VolatileVariableWarning';
  }
}

/** Says why a package that loads on demand has failed, and what helps. */
export function loadFailure(name: string, cause: unknown): string {
  const [reason = ''] = reasonOf(cause).split('\n');
  const remedy = reason.startsWith('Dynamic require')
    ? `Bundle with --banner:js="const require = process.getBuiltinModule('module').createRequire(import.meta.url);"`
    : `Run \`npm install ${name}\`.`;
  return `the package ${name} cannot be loaded: ${reason}. ${remedy}`;
}
