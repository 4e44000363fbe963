/**
 * Questions that sections.ts asks about steps and expressions: which names they read, which variables they assign, and
 * what they certainly evaluate.
 */
import type { Core, CoreArgument, Step } from '../../lower/index.ts';
import { anyCore, coreNodes } from '../../lower/index.ts';
import type { Block, ValueBinding } from '../expressions/block.ts';
import { specialNames } from '../expressions/block.ts';
import { stepExpressions, stepsWithin } from '../definitions.ts';
import type { Doc } from '../../layout/index.ts';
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

/** True if the value may be a lazy function or set, whose body runs after the statement that creates it. */
export function mayBeLazy(node: CoreArgument): boolean {
  switch (node.kind) {
    case 'function':
    case 'setFilter':
    case 'setMap':
      return true;
    case 'let':
      return node.definitions.some(({ kind }) => kind === 'function');
    default:
      return false;
  }
}

/** The variables that steps assign. */
export function assignedIn(steps: readonly Step[]): ReadonlySet<object> {
  return new Set(stepsWithin(steps).flatMap((step) => (step.kind === 'set' ? [step.target] : [])));
}

/** True if the steps only continue at the next label, without a `goto`. */
export function onlyFallsThrough(steps: readonly Step[]): boolean {
  const [only] = steps;
  return steps.length === 1 && only?.kind === 'jump' && !only.isGoto;
}
