/** Says which formulas a run tested, so that a success cannot stand for one that was left out. */
import type { BuiltModel, Formula, Model } from '../model/index.ts';
import { conjunctsOf, isStatePredicate, safetyChecksOf } from '../search/index.ts';
import type { RecordedTrace } from '../trace/index.ts';
import { note, notesOfKind } from './notes.ts';
import type { Note } from './notes.ts';

/** The formulas that a run tested, by the names under which they were given. */
export interface CheckedFormulas {
  readonly invariants: readonly string[];
  readonly properties: readonly string[];
  readonly postconditions: readonly string[];
  /** The predicates of `_POSSIBLE`. */
  readonly possible: readonly string[];
  readonly deadlock: boolean;
  /** The properties that were given, but not tested or not in full. */
  readonly skippedProperties: readonly string[];
}

/** How far a run got: to no state, to the checks of states and steps, to cycles too, or to the end of a whole search. */
export type Reach = 'nothing' | 'safety' | 'cycles' | 'everything';

export function checkedFormulas(
  model: Model,
  reach: Reach,
  hasPostconditions = reach === 'everything',
): CheckedFormulas {
  const hasStates = reach !== 'nothing';
  const skipped = hasStates ? (reach === 'safety' ? safetyChecksOf(model).temporal : []) : model.properties;
  const skippedProperties = namesOf(skipped);
  return {
    invariants: hasStates ? namesOf(model.invariants) : [],
    properties: namesOf(model.properties).filter((name) => !skippedProperties.includes(name)),
    postconditions: hasPostconditions ? namesOf(model.postconditions) : [],
    possible: reach === 'everything' ? namesOf(model.possible) : [],
    deadlock: hasStates && model.checksDeadlock && model.variables.length > 0,
    skippedProperties,
  };
}

/** A replay tests only what its trace once violated. */
export function checkedByReplay(model: Model, { result, violated: name }: RecordedTrace): CheckedFormulas {
  const named = (formulas: Model['invariants' | 'properties']): readonly string[] =>
    namesOf(formulas).filter((each) => each === name);
  return {
    ...checkedFormulas(model, 'nothing'),
    invariants: result === 'invariant' ? named(model.invariants) : [],
    properties: result === 'property' ? named(model.properties) : [],
    deadlock: result === 'deadlock',
    skippedProperties: namesOf(model.properties).filter((each) => result !== 'property' || each !== name),
  };
}

function namesOf(formulas: readonly { readonly name: string }[] = []): readonly string[] {
  return [...new Set(formulas.map(({ name }) => name))];
}

/** For example, `Checked: invariants TypeOK, Safe; property Live; deadlock`. */
export function checkedText(checked: CheckedFormulas): string {
  const listed = (one: string, many: string, names: readonly string[]): readonly string[] =>
    names.length === 0 ? [] : [`${names.length === 1 ? one : many} ${names.join(', ')}`];
  const claims = [
    ...listed('invariant', 'invariants', checked.invariants),
    ...listed('property', 'properties', checked.properties),
  ];
  const parts = [
    ...(claims.length === 0 ? ['no invariant or property'] : claims),
    ...listed('postcondition', 'postconditions', checked.postconditions),
    ...listed('possibility', 'possibilities', checked.possible),
    ...(checked.deadlock ? ['deadlock'] : []),
  ];
  const skipped = listed('property', 'properties', checked.skippedProperties);
  return [`Checked: ${parts.join('; ')}`, ...skipped.map((names) => `Not checked in full: ${names}`)].join(
    '. ',
  );
}

/**
 * Warns of properties that the constants alone make TRUE, and of state predicates under PROPERTY, which say nothing about
 * later states. Beside `[][A]_v`, such a predicate is the Init of a specification, and is meant so.
 */
export function propertyNotes({ properties }: Model): readonly Note[] {
  const isOfSteps = (part: Formula): boolean => part.kind === 'always' && part.operand.kind === 'action';
  const texts = properties.flatMap(({ name, formula, whole = formula }) => {
    const all = conjunctsOf(whole).map((part) =>
      part.kind === 'always' && part.operand.kind === 'constant' ? part.operand : part,
    );
    const parts = all.filter(({ kind }) => kind !== 'constant');
    if (parts.length === 0) {
      const [guard] = all.flatMap((part) => (part.kind === 'constant' ? (part.falseGuard ?? []) : []));
      const cause =
        guard === undefined ? 'the constants alone make it TRUE' : `its premise is never true: ${guard}`;
      return [`Property ${name} holds vacuously: ${cause}`];
    }
    const initial = parts.filter(isStatePredicate);
    if (initial.length === 0 || parts.some(isOfSteps)) return [];
    const only = 'has no temporal operator, so it was checked in the initial states only';
    if (initial.length === parts.length)
      return [`Property ${name} ${only}. To check every state, name it under INVARIANT or --inv`];
    const conjuncts = new Set(initial.map((part) => (part.kind === 'state' ? part.text : 'a conjunct')));
    return [...conjuncts].map(
      (text) => `In property ${name}, ${text} ${only}. To check every state, put [] before it`,
    );
  });
  return notesOfKind('vacuous', texts);
}

/** Warns of archetypes that no process runs. That is no doubt, since a host may run them inside a nested resource. */
export function archetypeNotes({ spec }: BuiltModel): readonly Note[] {
  const { archetypes = [], instances = [] } = spec.bound.spec.algorithm ?? {};
  const idle = archetypes.filter(({ name }) => !instances.some(({ archetype }) => archetype === name));
  const [first] = idle;
  if (first === undefined) return [];
  const names = idle.map(({ name }) => name).join(', ');
  const [subject, verb] = idle.length === 1 ? ['Archetype', 'was'] : ['Archetypes', 'were'];
  const remedy = `Add an instance: process (P = 1) == instance ${first.name}(...)`;
  return [note('scope', `${subject} ${names} ${verb} not checked. ${remedy}`)];
}
