/**
 * Decides whether the label to which a stored call returns still follows that call.
 *
 *     before:  pay: call Charge();  ship: ...
 *     after:   pay: call Charge();  check: ...;  ship: ...
 *
 * A state that was stored inside `Charge` returns to `ship`. That label still exists, so the state fits by its names,
 * but it would skip `check`.
 *
 * So a call is stored with its *sites*: the statement that made it, and the tail calls since. Each is a text such as
 * `AOrder.pay 5d41402a`, with the section and a checksum of the statement. A changed spec finds a statement by its
 * checksum, so that it may move, or else by its label, so that it may be edited.
 *
 * Earlier releases stored no sites. Then every statement counts that passes the same references to the same procedure,
 * and the answer may be only a doubt.
 */
import { hashInLane } from '../../tla/hash.ts';
import type { Value } from '../../tla/index.ts';
import type { MPCalArchetype, MPCalCallSite, MPCalProc } from '../archetype.ts';
import { shortName } from '../setup/binding.ts';
import type { StoredCall, StoredState } from './stored-state.ts';

interface Site extends MPCalCallSite {
  readonly procedure: string;
}

/** A return point that is wrong, or that may be. */
export interface ReturnProblem {
  readonly isCertain: boolean;
  readonly text: string;
}

/** By `ref` parameter, its target as it is stored. Undefined for a variable that a tail call has left behind. */
type Targets = ReadonlyMap<string, string | undefined>;

const tailMark = 'tail';
const ofModules = new WeakMap<object, ReturnPoints>();

export class ReturnPoints {
  /** Every `call` statement of the module. Undefined for a module of an earlier release, which does not list them. */
  private readonly sites: readonly Site[] | undefined;
  /** In such a module, this checksum of the whole spec stands for each statement. */
  private readonly digest: string;
  /** The cache of `sitesOf`, by section, procedure and return label. */
  private readonly stored = new Map<string, readonly string[]>();

  static of({ procTable, jumpTable, module }: MPCalArchetype): ReturnPoints {
    let points = ofModules.get(jumpTable);
    if (points === undefined) {
      const digest = module.digest ?? String(hashInLane(jumpTable.map(({ name }) => name).join(), 0));
      points = new ReturnPoints(procTable, digest);
      ofModules.set(jumpTable, points);
    }
    return points;
  }

  constructor(procedures: readonly Pick<MPCalProc, 'name' | 'callers'>[], digest = '') {
    this.digest = digest;
    this.sites = procedures.some(({ callers }) => callers === undefined)
      ? undefined
      : procedures.flatMap(({ name, callers = [] }) => callers.map((site) => ({ ...site, procedure: name })));
  }

  /**
   * The sites to store for a call in a section. A tail call has no `returnsTo`, and adds to the sites of its caller.
   */
  sitesOf(
    section: string,
    procedure: string,
    returnsTo: string | undefined,
    earlier: readonly string[] = [],
  ): readonly string[] {
    const key = `${section} ${procedure} ${returnsTo ?? ''}`;
    let own = this.stored.get(key);
    if (own === undefined) {
      const statements = this.sites
        ?.filter((site) => site.section === section && site.procedure === procedure)
        .filter((site) => site.returnsTo === returnsTo)
        .map(({ statement }) => statement) ?? [this.digest];
      own = statements.map((each) => `${section} ${each}${returnsTo === undefined ? ` ${tailMark}` : ''}`);
      this.stored.set(key, own);
    }
    return earlier.length === 0 ? own : [...new Set([...earlier, ...own])].sort();
  }

  /**
   * Checks the return point of `state.calls[level]`. Returns undefined if it still follows the call.
   * @param resources By `ref` parameter of the archetype. A resource that is bound twice is stored under either name.
   */
  problemOf(
    state: StoredState<Value>,
    level: number,
    resources: ReadonlyMap<string, unknown>,
  ): ReturnProblem | undefined {
    const call = state.calls[level] as StoredCall<Value>;
    const { label, procedure: owner = state.archetype } = { ...state, ...state.calls[level - 1] };
    // An empty list of sites means that `migrate` has chosen the label, so a problem is only a doubt.
    const problem = (isCertain: boolean, reason: string): ReturnProblem => ({
      isCertain: isCertain && call.sites?.length !== 0,
      text: `its call of ${call.procedure} returns to ${label} of ${owner}, but ${reason}`,
    });
    const stored = (call.sites ?? []).map((site) => site.split(' '));
    if (this.sites === undefined)
      return stored.length > 0 && stored.every(([, statement]) => statement === this.digest)
        ? undefined
        : problem(false, 'this module does not list its calls: compile the spec again');
    // First look for each stored site: unchanged, moved to another label, or edited at its label.
    let isUnchanged = stored.length > 0;
    let isFound = stored.length > 0;
    for (const [section = '', statement, mark] of stored) {
      const [routine, wanted] = mark === tailMark ? [ownerOf(section), undefined] : [owner, label];
      const all = this.sitesIn(routine);
      const atLabel = all.filter((site) => shortName(site.section) === shortName(section));
      const alike = all.filter((site) => site.statement === statement);
      const same = alike.filter((site) => atLabel.includes(site));
      const found = [same, alike, atLabel].find(({ length }) => length > 0) ?? [];
      const others = found.filter(({ returnsTo }) => returnsTo !== wanted);
      if (found.length > 0 && others.length === found.length) return problem(true, `now ${textOf(others)}`);
      isUnchanged &&= same.length > 0;
      isFound &&= same.length > 0 || (found.length > 0 && others.length === 0);
    }
    if (isUnchanged) return undefined;
    // The sites have not settled it. So consider every statement that could have made a call with these arguments.
    const passing = (test: (agreements: readonly boolean[]) => boolean): readonly Site[] =>
      this.possibleSites(state, level, resources, ({ strings = {} }) =>
        test(Object.entries(strings).map(([name, text]) => call.variables[name] === text)),
      );
    // A string literal may have been edited. So literals rule out statements only if some statement matches the call's.
    const named = passing((all) => all.every(Boolean));
    const isNamed = !isFound && passing((all) => all.length > 0 && all.every(Boolean)).length > 0;
    const likely = isNamed ? named : passing(() => true);
    const others = likely.filter(({ returnsTo }) => returnsTo !== label);
    if (likely.length === 0) return problem(true, `${owner} has no such call with these ref arguments`);
    if (others.length === likely.length) return problem(true, `now ${textOf(others)}`);
    if (isFound) return undefined;
    if (others.length > 0)
      return problem(false, `it is not known which statement made it, and ${textOf(others)}`);
    return stored.length > 0 || named.length === 0
      ? problem(false, 'the statement that made it has changed or is gone')
      : undefined;
  }

  private sitesIn(routine: string): readonly Site[] {
    return (this.sites ?? []).filter(({ section }) => ownerOf(section) === routine);
  }

  /** The statements of its caller that lead to a call like this one, directly or through tail calls. */
  private possibleSites(
    { archetype, calls }: StoredState<Value>,
    level: number,
    resources: ReadonlyMap<string, unknown>,
    mayBeLast: (site: Site) => boolean,
  ): readonly Site[] {
    const caller = calls[level - 1];
    const call = calls[level] as StoredCall<Value>;
    const ofCaller: Targets = new Map(
      caller ? Object.entries(caller.references) : [...resources.keys()].map((name) => [name, name]),
    );
    const behind = (target = ''): unknown => resources.get(target) ?? target;
    const isStored = ([name, target]: readonly [string, string | undefined]): boolean =>
      target === undefined || target.includes('&') || behind(target) === behind(call.references[name]);
    const leads = (
      site: Site,
      targetOf: (name: string) => string | undefined,
      seen: Set<string>,
    ): boolean => {
      const targets: Targets = new Map(
        Object.entries(site.references ?? {}).map(([name, argument]) => [name, targetOf(argument)]),
      );
      if (site.procedure === call.procedure && [...targets].every(isStored) && mayBeLast(site)) return true;
      const key = [site.procedure, ...targets.values()].join();
      if (seen.has(key)) return false;
      seen.add(key);
      return this.sitesIn(site.procedure).some(
        (next) => next.returnsTo === undefined && leads(next, (name) => targets.get(name), seen),
      );
    };
    return this.sitesIn(caller?.procedure ?? archetype).filter(
      (site) =>
        site.returnsTo !== undefined &&
        leads(site, (name) => ofCaller.get(name) ?? `${level}.${name}`, new Set()),
    );
  }
}

/** `AOrder.pay` -> `AOrder` */
export function ownerOf(section: string): string {
  return section.slice(0, section.indexOf('.'));
}

function textOf(sites: readonly Site[]): string {
  const texts = sites.map(
    ({ section, returnsTo = 'return' }) => `${returnsTo} follows the call at ${section}`,
  );
  return [...new Set(texts)].join(', and ');
}
