/**
 * Checks the options of every public function. Test runners and Node's type stripping check no types, so a misspelt
 * option would otherwise be ignored. Callers also spread one object into several functions, so most functions must
 * accept a field that resembles none of their options.
 */
import { isNearMiss, nearestWord } from './near-misses.ts';

export interface Rule {
  /** Completes "expected ...". */
  readonly expected?: string;
  readonly accepts?: (value: unknown) => boolean;
  readonly isRequired?: boolean;
  /** A verdict, durability or security depends on the option, so every policy refuses a near miss. */
  readonly isVital?: boolean;
  /** Other names that users try, such as the command line's. */
  readonly aliases?: readonly string[];
  /** A similar name is a near miss only with such a value. */
  readonly resembles?: (value: unknown) => boolean;
  /** A near miss counts even beside the option itself, since it would have added to it. */
  readonly accumulates?: boolean;
  /** The rules of a nested object, or of each object in a list. */
  readonly fields?: AnyRules;
}

/** Must name every option. `true` leaves the value to the function. */
export type Rules<Options> = Readonly<Record<keyof Options, Rule | true>>;
export type AnyRules = Readonly<Record<string, Rule | true>>;

export interface Policy {
  /** The fate of a name that resembles an option, and of any other unknown name. */
  readonly nearMisses: 'refuse' | 'warn';
  readonly others?: 'refuse' | 'warn';
  /** Names that are no options here, but that a caller expects to have an effect. Each has its remedy. */
  readonly strays?: Readonly<Record<string, string>>;
}

export const closed: Policy = { nearMisses: 'refuse', others: 'refuse' };
export const guarded: Policy = { nearMisses: 'refuse' };
export const watchful: Policy = { nearMisses: 'warn', others: 'warn' };
export const lenient: Policy = { nearMisses: 'warn' };

export interface OptionFault {
  /** With its place, as in `restarts.durable`. Empty if the options are no object. */
  readonly name: string;
  readonly isUnknown: boolean;
  /** The option or stray that an unknown name resembles. */
  readonly meant?: string | undefined;
  /** A sentence. It quotes no value, because that may be a secret in the wrong place. */
  readonly remedy: string;
  readonly isRefused: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

/** The faults of `given`, with unknown names first. `place` goes before each name, as in `tls.`. */
export function optionFaults(given: unknown, rules: AnyRules, policy: Policy, place = ''): OptionFault[] {
  if (!isFields(given)) return shapeFaults(given, rules, policy, place);
  const faults: OptionFault[] = [];
  for (const name of Object.keys(given)) {
    const fault = Object.hasOwn(rules, name) ? undefined : nameFault(name, given, rules, policy);
    if (fault !== undefined) faults.push({ ...fault, name: place + name });
  }
  for (const name in rules) {
    const rule = rules[name] as Rule | true;
    if (rule === true) continue;
    const value = policy === closed ? given[name] : (given[name] ?? undefined);
    if (value === undefined ? rule.isRequired === true : rule.accepts?.(value) === false) {
      const remedy = `expected ${rule.expected}, but got ${kindOf(value)}.`;
      faults.push({ name: place + name, isUnknown: false, remedy, isRefused: true });
    } else if (rule.fields !== undefined) {
      for (const part of [value].flat().filter(isFields))
        faults.push(...optionFaults(part, rule.fields, policy, `${place}${name}.`));
    }
  }
  return faults;
}

function shapeFaults(given: unknown, rules: AnyRules, policy: Policy, place: string): OptionFault[] {
  const names = Object.keys(rules);
  const required = names.filter((name) => ruleOf(rules, name).isRequired === true);
  if ((given === undefined || given === null) && required.length === 0) return [];
  const example = (required.length > 0 ? required : names.slice(0, 4)).join(', ');
  const remedy = `expected options such as { ${example} }, but got ${kindOf(given)}.`;
  const isRefused = required.length > 0 || policy.nearMisses === 'refuse';
  return [{ name: place.slice(0, -1), isUnknown: false, remedy, isRefused }];
}

function nameFault(name: string, given: Fields, rules: AnyRules, policy: Policy): OptionFault | undefined {
  const { strays, nearMisses, others } = policy;
  const meant = similarNames(name, rules, strays).find((option) => {
    const { accumulates = false, resembles } = ruleOf(rules, option);
    const isOpen = option === name || wouldChange(name, given[name], given[option], accumulates);
    return isOpen && given[name] !== undefined && resembles?.(given[name]) !== false;
  });
  if (meant === undefined && others === undefined) return undefined;
  if (meant !== undefined && !Object.hasOwn(rules, meant))
    return { name, isUnknown: true, meant, remedy: strays?.[meant] ?? '', isRefused: others === 'refuse' };
  const names = Object.keys(rules);
  const near = meant ?? nearestWord(name, names);
  const remedy =
    near === undefined || names.length === 1 ? `Use ${names.join(', ')}.` : `Did you mean ${near}?`;
  const isRefused =
    meant === undefined
      ? others === 'refuse'
      : nearMisses === 'refuse' || ruleOf(rules, meant).isVital === true;
  return { name, isUnknown: true, meant, remedy, isRefused };
}

/**
 * A caller may derive an option from a field of its own, as in `{ ...args, inputs: args.input }`. So beside the option,
 * a field counts only if it would have added to it, or turned it over, as in `{ ...defaults, Strict: true }`.
 */
function wouldChange(name: string, value: unknown, own: unknown, accumulates: boolean): boolean {
  if (accumulates) return [value].flat().some((one) => ![own].flat().includes(one));
  if (typeof own !== 'boolean') return own === undefined;
  return Boolean(value) !== (/^no[-A-Z]/u.test(name) ? !own : own);
}

/** A hot path may get the same extra field with each call. A table of rules always comes with the same strays. */
const comparisons = new WeakMap<AnyRules, Map<string, readonly string[]>>();
const mostRemembered = 256;

function similarNames(name: string, rules: AnyRules, strays: Policy['strays']): readonly string[] {
  let known = comparisons.get(rules);
  if (known === undefined || known.size > mostRemembered) comparisons.set(rules, (known = new Map()));
  let similar = known.get(name);
  if (similar === undefined) {
    similar = Object.keys({ ...rules, ...strays }).filter((option) =>
      isNearMiss(name, option, ruleOf(rules, option).aliases),
    );
    if (similar.includes(name)) similar = [name];
    known.set(name, similar);
  }
  return similar;
}

function ruleOf(rules: AnyRules, name: string): Rule {
  const rule = rules[name];
  return typeof rule === 'object' ? rule : {};
}

/** A signal or a promise has no fields of its own, and would pass for empty options. */
export function isFields(value: unknown): value is Fields {
  if (typeof value !== 'object' || value === null) return false;
  if (value.constructor === Object) return true;
  return !Array.isArray(value) && !['AbortSignal', 'Promise', 'Map', 'Set', 'URL'].includes(tagOf(value));
}

function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

function kindOf(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  const kind = typeof value === 'object' && !isFields(value) ? tagOf(value) : typeof value;
  return `${/^[ao]/iu.test(kind) ? 'an' : 'a'} ${kind}`;
}

export function faultText({ name, isUnknown, remedy }: OptionFault, owner = ''): string {
  if (isUnknown) return `${name} is not an option${owner && ` of ${owner}`}. ${remedy}`;
  return [owner, name, remedy].filter(Boolean).join(': ');
}

/** The first fault, for a function that refuses every unknown name. */
export function closedFault<Options extends object>(
  given: Options | undefined,
  rules: NoInfer<Rules<Options>>,
  place = '',
): string | undefined {
  const [fault] = optionFaults(given, rules, closed, place);
  return fault && faultText(fault);
}

export interface Warner {
  readonly warn?: ((problem: Error) => void) | undefined;
}

/** For functions that have no environment. A browser has no process. */
const processWarner: Warner = {
  warn: (problem) =>
    (globalThis as { process?: { emitWarning?(problem: Error): void } }).process?.emitWarning?.(problem),
};
const warned = new WeakMap<Warner, Set<string>>();

/** Throws the first fault that the policy refuses, and warns once of each other. `owner` names the function. */
export type OptionCheck = <Options extends object>(
  owner: string,
  given: Options | undefined,
  rules: NoInfer<Rules<Options>>,
  policy?: Policy,
  warner?: Warner,
) => void;

/** Lets the process hear each warning once more. Test files that share a process need that. */
export function forgetProcessWarnings(): void {
  warned.delete(processWarner);
}

/** The check of one part of the package, with its class of errors. The default policy is `lenient`. */
export function optionCheck(
  errorOf: (message: string) => Error,
  warnerOf?: (given: Fields) => unknown,
  textOf: (fault: OptionFault, owner: string) => string = faultText,
): OptionCheck {
  return (owner, given, rules, policy = lenient, warner = undefined) => {
    const faults = optionFaults(given, rules, policy);
    if (faults.length === 0) return;
    const refused = faults.find(({ isRefused }) => isRefused);
    if (refused !== undefined) throw errorOf(textOf(refused, owner));
    const target = warner ?? (warnerOf?.(Object(given) as Fields) as Warner | undefined) ?? processWarner;
    const said = warned.get(target) ?? new Set<string>();
    warned.set(target, said);
    for (const message of faults.map((fault) => textOf(fault, owner))) {
      if (!said.has(message)) target.warn?.(errorOf(message));
      if (said.size < mostRemembered) said.add(message);
    }
  };
}

/**
 * Warns of options that belong to a sibling of the function `owner`. Callers pass one object to several functions, so
 * none of these is refused.
 * @param remedies By option. `false` stands for one that was not given, or that makes no difference.
 */
export function warnOfIgnored(
  check: OptionCheck,
  owner: string,
  remedies: Readonly<Record<string, string | false>>,
): void {
  const given = Object.entries(remedies).filter((entry): entry is [string, string] => entry[1] !== false);
  const strays = Object.fromEntries(given);
  check<object>(owner, strays, {}, { ...lenient, strays });
}
