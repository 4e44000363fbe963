/**
 * Lists the steps, expressions and definitions in a lowered spec. Nearly every analysis of this folder starts from one
 * of these lists, so the common ones are cached by the identity of their input. That is safe because a lowered spec
 * never changes.
 *
 * A *body* is an archetype or a procedure. A *step* is one lowered statement.
 */
import type {
  Core,
  CoreArgument,
  CoreDefinition,
  DefinitionSymbol,
  LoweredArchetype,
  LoweredSpec,
  LoweredVariable,
  Section,
  Step,
} from '../lower/index.ts';
import { definitionChildren, hasNestedRead, referencesIn } from '../lower/index.ts';

/** Every definition of a spec, those in LETs included, by its symbol. */
export type Definitions = ReadonlyMap<DefinitionSymbol, CoreDefinition>;

/** The expressions of a step itself, without those of the steps inside it. */
export function stepExpressions(step: Step): readonly Core[] {
  switch (step.kind) {
    case 'read':
      return step.indices;
    case 'write':
      return [...step.indices, step.value];
    case 'evaluate':
    case 'set':
    case 'setMapped':
    case 'bind':
    case 'print':
    case 'yield':
      return [step.value];
    case 'if':
    case 'await':
    case 'assert':
      return [step.condition];
    case 'choose':
      return step.guard === undefined ? [step.set] : [step.set, step.guard.condition];
    case 'call':
      return step.args.flatMap((argument) => (argument.kind === 'value' ? [argument.value] : []));
    case 'either':
    case 'jump':
    case 'return':
      return [];
  }
}

const allSteps = new WeakMap<readonly Step[], readonly Step[]>();

/** The given steps and all those nested in them. A step comes before the steps inside it. */
export function stepsWithin(steps: readonly Step[]): readonly Step[] {
  const known = allSteps.get(steps);
  if (known !== undefined) return known;
  const found: Step[] = [];
  allSteps.set(steps, found);
  const add = (step: Step): void => {
    found.push(step);
    for (const block of blocksOf(step)) block.forEach(add);
  };
  steps.forEach(add);
  return found;
}

/** The branches or the body of a step. */
export function blocksOf(step: Step): readonly (readonly Step[])[] {
  if (step.kind === 'if') return [step.then, step.else];
  if (step.kind === 'either') return step.branches;
  return step.kind === 'bind' || step.kind === 'choose' ? [step.body] : [];
}

/** The expressions of steps, including those of the steps inside them. */
export function expressionsIn(steps: readonly Step[]): readonly Core[] {
  const found: Core[] = [];
  stepsWithin(steps).forEach((step) => found.push(...stepExpressions(step)));
  return found;
}

const expressionsOfSections = new WeakMap<readonly Section[], readonly Core[]>();

/** The expressions of a body's variables and sections. */
export function bodyExpressions(
  variables: readonly LoweredVariable[],
  sections: readonly Section[],
): readonly Core[] {
  const initials = variables.flatMap(({ initial }) => (initial === undefined ? [] : [initial.value]));
  const inSections =
    expressionsOfSections.get(sections) ?? expressionsIn(sections.flatMap(({ body }) => body));
  expressionsOfSections.set(sections, inSections);
  return initials.concat(inSections);
}

/** The definitions in `topLevel`, and those of every LET inside them or inside `expressions`. */
export function collectDefinitions(
  topLevel: readonly CoreDefinition[],
  expressions: readonly CoreArgument[],
): Definitions {
  const found = new Map<DefinitionSymbol, CoreDefinition>();
  const addLets = (cores: readonly CoreArgument[]): void => {
    for (const core of referencesIn(cores))
      if (core.kind === 'let')
        for (const definition of core.definitions) found.set(definition.symbol, definition);
  };
  for (const definition of topLevel) {
    found.set(definition.symbol, definition);
    addLets(definitionChildren(definition));
  }
  addLets(expressions);
  return found;
}

/** The expressions of a spec's archetypes and procedures. */
export function archetypeExpressions(spec: LoweredSpec): readonly Core[] {
  const bodies = [...(spec.algorithm?.archetypes ?? []), ...(spec.algorithm?.procedures ?? [])];
  return bodies.flatMap((body) => bodyExpressions(body.variables, body.sections));
}

/** The variables that a body assigns, or passes by reference. */
export function changedIn({ sections }: LoweredArchetype): ReadonlySet<object> {
  return new Set(
    stepsWithin(sections.flatMap(({ body }) => body)).flatMap((step): readonly object[] => {
      if (step.kind === 'set') return [step.target];
      return step.kind === 'call'
        ? step.args.flatMap((each) => (each.kind === 'variable' ? each.variable : []))
        : [];
    }),
  );
}

/** True if the initial value of a local reads a resource, as in `variables began = clock`. */
export function hasInitialReads({ variables }: Pick<LoweredArchetype, 'variables'>): boolean {
  return variables.some(({ initial }) => initial && hasNestedRead(initial.value));
}

/** True if a local is declared with `\in`. A call of such a procedure chooses its value, and blocks if the set is empty. */
export function hasInitialChoices({ variables }: Pick<LoweredArchetype, 'variables'>): boolean {
  return variables.some(({ initial }) => initial?.relation === '\\in');
}
