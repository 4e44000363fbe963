import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import {
  boundSymbols,
  coreChildren,
  mentionsAny,
  patternSymbols,
  spanText,
} from '../../../compiler/internals.ts';

/**
 * Selects the subexpressions whose values explain a condition, in source order and without duplicates. For `Len(queue)
 * > Max` they are the two sides. The argument of a function application is included too, such as i in `log[i] = entry`.
 */
export function subjectsOf(condition: Core): readonly Core[] {
  const inner = new Set<object>();
  collectBound(condition, inner);
  const found = new Map<string, Core>();
  const add = (core: Core): void => {
    const text = spanText(core.span).replace(/\s+/g, '');
    if (!found.has(text)) found.set(text, core);
  };
  if (condition.kind === 'functionApplication') {
    // The value of the whole application is known.
    for (const argument of condition.args) collect(argument, inner, add);
  } else if (isName(condition) || condition.kind === 'nestedRead') add(condition);
  else for (const part of coreChildren(condition)) collect(part, inner, add);
  return [...found.values()];
}

/** Collects the names bound inside the condition, which have no value outside it. */
function collectBound(core: CoreArgument, bound: Set<object>): void {
  if ('bounds' in core) for (const symbol of boundSymbols(core.bounds)) bound.add(symbol);
  if ('pattern' in core) for (const symbol of patternSymbols(core.pattern)) bound.add(symbol);
  if (core.kind === 'lambda') for (const parameter of core.params) bound.add(parameter);
  if (core.kind === 'let')
    for (const definition of core.definitions) {
      bound.add(definition.symbol);
      if (definition.kind === 'operator') for (const parameter of definition.params) bound.add(parameter);
      else for (const symbol of boundSymbols(definition.bounds)) bound.add(symbol);
    }
  for (const child of coreChildren(core)) collectBound(child, bound);
}

function collect(core: CoreArgument, inner: ReadonlySet<object>, add: (core: Core) => void): void {
  if (core.kind === 'lambda' || core.kind === 'operatorReference') return;
  const hasValueHere = !mentionsAny(core, inner);
  if (hasValueHere && (isName(core) || isInformative(core))) {
    add(core);
    if (core.kind === 'functionApplication') for (const argument of core.args) collect(argument, inner, add);
    return;
  }
  for (const child of coreChildren(core)) collect(child, inner, add);
}

function isName({ kind }: Core): boolean {
  return kind === 'name' || kind === 'temporary' || kind === 'special';
}

/** Operators whose result is more informative than their operands. */
const telling: ReadonlySet<string> = new Set(["'", 'DOMAIN', '\\cap', '\\intersect', '\\', 'UNION']);

/** True if the value of an expression is more informative than those of its operands. */
function isInformative(core: Core): boolean {
  switch (core.kind) {
    case 'functionApplication':
    case 'field':
    case 'nestedRead':
    case 'setFilter':
    case 'setMap':
    case 'choose':
    case 'let':
    case 'if':
      return true;
    case 'primitive':
      return telling.has(core.operator);
    case 'apply':
      // Skip symbolic operators such as `<`, `+` and `..`, which come from standard modules.
      return /\w/.test(core.operator.name);
    default:
      return false;
  }
}
