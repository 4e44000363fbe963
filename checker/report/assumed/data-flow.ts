/**
 * Follows one kind of value, such as a time, through all archetypes and the definitions that they use. It ignores the order
 * of statements: a variable that gets such a value anywhere holds one everywhere.
 *
 * A set, a sequence or a function *carries* such a value if one of its elements does. The fields of records are told apart by name, so after
 * `m := [until |-> clock, count |-> 1]`, each `x.until` carries a time, and no `x.count` does.
 *
 * The flow also knows where in a collection the value is. `<<clock, 1>>[2]` carries no time, and neither does `clock :> 1`,
 * but the `DOMAIN` of that table does.
 */
import { coreChildren, definitionUsedBy, isExpression } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, CoreExcept, CoreFunctionApplication } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { assignmentsOf, fieldsSetBy } from './assignments.ts';
import type { Assignments, Holder } from './assignments.ts';
import type { CheckedProgram } from './checked-program.ts';
import { at, below, keysOfFunction, passedThrough, stepTo } from './paths.ts';
import type { Path, Placed } from './paths.ts';

export interface Origin {
  /** The arguments whose reads give such a value. */
  readonly resources?: readonly ProgramParameter[];
  /** Decides for the expressions that create or end such a value. Undefined leaves an expression to the usual rules. */
  readonly decide?: (core: Core, flow: DataFlow) => boolean | undefined;
  /** Where an expression that `decide` accepts has such a value. Default: anywhere. If it ends up too deep, it counts as anywhere below. */
  readonly place?: Path;
  /** True if such a value may also come from the initial value of a global variable, or from the argument of an instance. */
  readonly followsInitialValues?: boolean;
}

const nowhere: readonly Placed[] = [];
/** A path stands for its place and for all below it. So the empty one says nothing about where the value is. */
const anywhere: readonly Placed[] = [{ path: [] }];
/** `tree := <<tree, tree>>` would give ever longer paths. */
const longestPath = 3;

export class DataFlow {
  /** The places of each holder, by the JSON of their paths. */
  private readonly held = new Map<Holder, Map<string, Placed>>();
  private readonly program: CheckedProgram;
  private readonly origin: Origin;
  /** Follows the records that have such a value in a field. It is built at its first use. */
  private records: DataFlow | undefined;
  private readonly assignments: Assignments;
  /** The places inside the old value `@`, while the flow evaluates an update of an EXCEPT. */
  private old = nowhere;

  constructor(program: CheckedProgram, origin: Origin) {
    this.program = program;
    this.origin = origin;
    this.assignments = assignmentsOf(program);
    for (const { variable } of origin.resources ?? []) this.add(variable, anywhere);
    const initial = origin.followsInitialValues === true ? this.assignments.initial() : [];
    const all = [...initial, ...this.assignments.all];
    for (let hasGrown = true; hasGrown;) {
      hasGrown = false;
      for (const [target, value, part = []] of all) {
        hasGrown = this.add(target, partAt(part, this.placesIn(value))) || hasGrown;
      }
    }
  }

  carries(core: Core): boolean {
    return this.placesIn(core).some(isOutsideKeys);
  }

  /** True if the value is a table, or has one inside, with a key that carries such a value. */
  carriesInKey(core: Core): boolean {
    return !this.placesIn(core).every(isOutsideKeys);
  }

  /** True if some statement may give it such a value. */
  reaches(holder: Holder): boolean {
    return this.heldBy(holder).some(isOutsideKeys);
  }

  /** True if the value is a record, or has one inside, with a field that has such a value, if only as a key. */
  carriesInField(core: Core): boolean {
    const { program } = this;
    // A read of an endpoint or a task does not give back the record that was written to it.
    const ofHost = [...program.parametersWith('Endpoint'), ...program.parametersWith('Task')];
    this.records ??= new DataFlow(program, {
      followsInitialValues: this.origin.followsInitialValues === true,
      decide: (one, records) => {
        if (
          one.kind === 'nestedRead' &&
          ofHost.some((source) => program.symbolsOf(source).has(one.parameter))
        )
          return false;
        return (
          fieldsSetBy(one).some(([, value]) => this.placesIn(value).length > 0 || records.carries(value)) ||
          undefined
        );
      },
    });
    return this.records.carries(core);
  }

  private placesIn(core: Core): readonly Placed[] {
    if (this.program.unfoldings.of(core) !== undefined) return this.heldBy(core);
    const decided = this.origin.decide?.(core, this);
    if (decided !== undefined) return decided ? [{ path: this.origin.place ?? [] }] : nowhere;
    const placesIn = (part: Core): readonly Placed[] => this.placesIn(part);
    const insidesOf = (part: Core): readonly Placed[] => withInsides(placesIn(part));
    switch (core.kind) {
      case 'name':
        return this.heldBy(core.symbol);
      case 'temporary':
        return this.heldBy(core.temporary);
      case 'nestedRead': {
        const places = this.assignments.behind(core.parameter).flatMap((holder) => this.heldBy(holder));
        const isUnsure = places.some(isOutsideKeys) && !this.assignments.keepsShape(core.parameter);
        return isUnsure ? [...places, ...anywhere] : places;
      }
      case 'field':
        return this.heldBy(core.name);
      case 'tuple':
        return core.elements.flatMap((element, position) =>
          below([{ key: position + 1 }], placesIn(element)),
        );
      case 'set':
      case 'setMap':
        return below([{}], partsOfResult(core).flatMap(placesIn));
      case 'function':
        return [...below([{}], placesIn(core.body)), ...keysOfFunction(core, insidesOf)];
      case 'choose':
        return at({}, insidesOf(core.set));
      case 'functionApplication':
        return [...at(stepTo(core.args), insidesOf(core.function)), ...this.placesAsField(core)];
      case 'except':
        return this.placesAfter(core);
      case 'atSign':
        return this.old;
      default: {
        const used = definitionUsedBy(core);
        if (used !== undefined) return this.heldBy(used);
        const operator = operatorOf(core);
        if (operator === undefined) return partsOfResult(core).flatMap(placesIn);
        return [...this.heldBy(core), ...distinct(passedThrough(operator, operandsOf(core), insidesOf))];
      }
    }
  }

  private placesAfter({ base, updates }: CoreExcept): readonly Placed[] {
    const before = this.placesIn(base);
    // The holder of a field is its name.
    const ofElements = updates.filter(({ path }) => path.at(-1)?.kind !== 'string');
    const outerOld = this.old;
    const added = ofElements.flatMap(({ path, value }) => {
      const place = path.map((index) => stepTo([index]));
      this.old = partAt(place, before);
      return below(place, this.placesIn(value));
    });
    this.old = outerOld;
    return [...before, ...added];
  }

  /** `call["id"]` means the same as `call.id`. */
  private placesAsField({ function: record, args, span }: CoreFunctionApplication): readonly Placed[] {
    const [key, ...others] = args;
    if (key?.kind !== 'string' || others.length > 0) return nowhere;
    return this.placesIn({ kind: 'field', record, name: key.value, span });
  }

  private heldBy(holder: Holder): readonly Placed[] {
    const known = this.held.get(holder);
    return known === undefined ? nowhere : [...known.values()];
  }

  /** Returns true if one of the places is new. */
  private add(holder: Holder, places: readonly Placed[]): boolean {
    if (places.length === 0) return false;
    const known = this.held.get(holder) ?? new Map<string, Placed>();
    this.held.set(holder, known);
    const { size } = known;
    for (const place of places) {
      const shortened = { path: place.path.slice(0, longestPath) };
      // A key that lies too deep must not pass for an element, unless the origin has put the value there.
      if (isOutsideKeys(shortened) !== isOutsideKeys(place) && this.origin.place === undefined) continue;
      const isCovered = known.has('[]') && isOutsideKeys(place);
      if (!isCovered) known.set(JSON.stringify(shortened.path), shortened);
    }
    return known.size > size;
  }
}

/**
 * `at` and `passedThrough` take a path for an exact place, and would find nothing in `Head(queue)` if the value is anywhere
 * in `queue`. So this adds the elements below short paths, down to the element of an element.
 */
function withInsides(places: readonly Placed[]): readonly Placed[] {
  return places.flatMap(({ path }) => {
    if (path.length === 0) return [{ path }, { path: [{}] }, { path: [{}, {}] }];
    return path.length === 1 ? [{ path }, { path: [...path, {}] }] : { path };
  });
}

function partAt(path: Path, places: readonly Placed[]): readonly Placed[] {
  return path.reduce((outer, step) => at(step, withInsides(outer)), places);
}

function isOutsideKeys({ path }: Placed): boolean {
  return path.every(({ isToKey }) => isToKey !== true);
}

function distinct(places: readonly Placed[]): readonly Placed[] {
  return [...new Map(places.map((place) => [JSON.stringify(place.path), place])).values()];
}

/** The elements of a set that is written out or mapped, or the operands of which another expression has one or a subset. */
export function partsOfResult(core: Core): readonly Core[] {
  switch (core.kind) {
    case 'set':
      return core.elements;
    case 'if':
      return [core.then, core.else];
    case 'case':
      return [...core.arms.map(({ value }) => value), ...(core.other === undefined ? [] : [core.other])];
    case 'let':
    case 'setMap':
      return [core.body];
    case 'setFilter':
      return [core.set];
    default:
      return [];
  }
}

/** The name of a built-in operator or of a definition that the expression applies. */
export function operatorOf(node: CoreArgument): string | undefined {
  if (node.kind === 'primitive') return node.operator;
  return node.kind === 'apply' ? node.operator.name : undefined;
}

export function operandsOf(node: CoreArgument): readonly Core[] {
  return coreChildren(node).filter(isExpression);
}

export function isOrdering(node: CoreArgument): boolean {
  return ['<', '>', '<=', '=<', '>=', '\\leq', '\\geq'].includes(operatorOf(node) ?? '');
}

export function isComparison(node: CoreArgument): boolean {
  return isOrdering(node) || ['=', '/=', '\\in', '\\notin'].includes(operatorOf(node) ?? '');
}
