/**
 * Questions that sections.ts asks about steps and expressions: which names they read, which variables they assign, and
 * what they certainly evaluate.
 */
import type { Core, CoreArgument, Section, Step } from '../../lower/index.ts';
import { anyCore, coreNodes, hasNestedRead, mentionsAny } from '../../lower/index.ts';
import type { Block, ValueBinding } from '../expressions/block.ts';
import { specialNames } from '../expressions/block.ts';
import { stepExpressions, stepsWithin } from '../definitions.ts';
import type { Doc } from '../../layout/index.ts';
import type { LazyValues } from '../expressions/lazy-values.ts';
import type { Strictness } from '../expressions/strictness.ts';
import type { StateSymbol } from './section-context.ts';

/** A name that an expression reads, with its binding in the generated code. */
export interface NameRead {
  readonly key: object;
  readonly binding: ValueBinding;
}

/** The outer names that an expression reads, without repetitions. */
export function namesRead(expression: Core, block: Block): readonly NameRead[] {
  const found = new Map<object, NameRead>();
  for (const core of coreNodes([expression])) {
    const key = keyOf(core);
    const binding = key === undefined ? undefined : block.lookup(key);
    if (key !== undefined && binding?.kind === 'value') found.set(key, { key, binding });
  }
  return [...found.values()];
}

function keyOf(core: CoreArgument): object | undefined {
  switch (core.kind) {
    case 'name':
      return core.symbol;
    case 'temporary':
      return core.temporary;
    case 'nestedRead':
      return core.parameter;
    case 'special':
      return specialNames[core.name];
    default:
      return undefined;
  }
}

/**
 * The code for the values that an assertion has read, for its message. It leaves out thunks, since evaluating one might
 * fail, and also references, `$variable` and `$value`.
 */
export function readValues(condition: Core, block: Block): readonly Doc[] {
  const found = new Set<string>();
  for (const { key, binding } of namesRead(condition, block)) {
    const isReference = 'ref' in key && key.ref === true;
    if (binding.lazy || isReference || key === specialNames.variable || key === specialNames.value) continue;
    binding.uses += 1;
    found.add(binding.text);
  }
  return [...found];
}

/** True for `$variable`. */
export function isMappedVariable(node: CoreArgument): boolean {
  return node.kind === 'special' && node.name === 'variable';
}

/** True if the symbol holds a value of its own. A ref parameter does not. */
export function isStateSymbol(symbol: StateSymbol): boolean {
  return symbol.kind === 'variable' || (symbol.kind === 'archetypeParameter' && !symbol.ref);
}

/** Finds out whether a mapping macro's body reads `$variable`, and whether it assigns it. */
export function mappedVariableIn(steps: readonly Step[]): {
  readonly isUsed: boolean;
  readonly isSet: boolean;
} {
  const all = stepsWithin(steps);
  return {
    isUsed: all.some((step) => stepExpressions(step).some((core) => anyCore(core, isMappedVariable))),
    isSet: all.some((step) => step.kind === 'setMapped'),
  };
}
/** True if the steps always evaluate `symbol` before the attempt can block or an assertion can fail. */
export function certainlyEvaluates(steps: readonly Step[], symbol: object, strictness: Strictness): boolean {
  for (const step of steps) {
    if (step.kind === 'bind')
      return (
        certainlyEvaluates(step.body, symbol, strictness) ||
        (strictness.evaluatedBy(step.value).has(symbol) &&
          certainlyEvaluates(step.body, step.symbol, strictness))
      );
    if (stepExpressions(step).some((core) => strictness.evaluatedBy(core).has(symbol))) return true;
    switch (step.kind) {
      case 'set':
      case 'evaluate':
      case 'print':
        break;
      case 'if':
        return [step.then, step.else].every((branch) => certainlyEvaluates(branch, symbol, strictness));
      case 'either':
        return step.branches.every((branch) => certainlyEvaluates(branch, symbol, strictness));
      default:
        return false;
    }
  }
  return false;
}

/** True if a lazy value that the steps build may read the name of a `with`, directly or through a further `with`. */
export function isKeptByLazyValue(symbol: object, steps: readonly Step[], lazyValues: LazyValues): boolean {
  return stepsWithin(steps).some(
    (step) =>
      stepExpressions(step).some((core) => lazyValues.namesKeptBy(core).has(symbol)) ||
      (step.kind === 'bind' &&
        mentionsAny(step.value, new Set([symbol])) &&
        isKeptByLazyValue(step.symbol, step.body, lazyValues)),
  );
}

/** True if the steps read or write a resource. */
export function hasAccess(steps: readonly Step[]): boolean {
  return stepsWithin(steps).some(
    (step) => step.kind === 'read' || step.kind === 'write' || stepExpressions(step).some(hasNestedRead),
  );
}

/** The variables that steps assign. */
export function assignedIn(steps: readonly Step[]): ReadonlySet<object> {
  return new Set(stepsWithin(steps).flatMap((step) => (step.kind === 'set' ? [step.target] : [])));
}

/** A test of whether a variable is assigned by a step, or by one that follows it in the text of the section. */
export function assignmentsIn(section: Section): (variable: object, from: Step) => boolean {
  const positions = new Map<Step, number>();
  const lastAssignments = new Map<object, number>();
  stepsWithin(section.body).forEach((step, position) => {
    if (!positions.has(step)) positions.set(step, position);
    if (step.kind === 'set') lastAssignments.set(step.target, position);
  });
  return (variable, from) => (lastAssignments.get(variable) ?? -1) >= (positions.get(from) ?? 0);
}

/** True if the steps only continue at the next label, without a `goto`. */
export function onlyFallsThrough(steps: readonly Step[]): boolean {
  const [only] = steps;
  return steps.length === 1 && only?.kind === 'jump' && !only.isGoto;
}
