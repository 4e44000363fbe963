/** Compiles an expression to statements on words: one case for each kind of node. */
import type { Core } from '../../../compiler/internals.ts';
import * as tla from '../../../runtime/tla/index.ts';
import { stepNameOf } from '../plan/translation.ts';
import { packLazily } from '../words/lazy.ts';
import { enabled, isUnchanged, primed } from './actions.ts';
import { isStep } from './algorithm-steps.ts';
import { cached } from './caching.ts';
import { application, enterLet, force, recursiveElement } from './calls.ts';
import { domainOfFunction, elementOf, except } from './functions.ts';
import { armsOf, conditional, shortCircuit } from './logic.ts';
import { choose, functionLiteral, quantifier, setFilter, setMap, unionOfMembers } from './loops.ts';
import { areEqual } from './equality.ts';
import { isSubset, membership } from './membership.ts';
import {
  bail,
  bool,
  boolOf,
  lazy,
  lazyOf,
  literal,
  pinned,
  recordOf,
  setOf,
  toWord,
  tupleOf,
  wordOf,
} from './operands.ts';
import { outlinedIfLong } from './outlining.ts';
import type { Operand, Scalar, Scope } from './scope.ts';
import { AT_SIGN, SELF } from './scope.ts';
import { callRuntime, environmentVariable, equalPrefixes, standardApplication } from './standard.ts';
import { variableOf } from './subject.ts';
import { read } from './variables.ts';

type CoreOf<Kind> = Extract<Core, { kind: Kind }>;

export function compileExpression(core: Core, scope: Scope): Operand {
  const { code } = scope;
  const { span } = code;
  code.spend();
  code.span = core.span;
  const mark = code.mark();
  const operand = node(core, scope);
  code.span = span;
  // Another compiler, such as that of a membership test, may use the variables of this code later.
  return scope.compile === compileExpression ? outlinedIfLong(operand, mark, code) : operand;
}

function node(core: Core, scope: Scope): Operand {
  if (stepNameOf(core) !== undefined) return isStep(core, scope);
  switch (core.kind) {
    case 'integer':
      return Number.isSafeInteger(Number(core.value)) ? literal(Number(core.value), scope) : bail(scope);
    case 'string':
    case 'boolean':
      return literal(core.value, scope);
    case 'builtinSet':
      return literal(core.name === 'BOOLEAN' ? tla.Bool : tla.Str, scope);
    case 'name':
      return name(core, scope);
    case 'temporary':
      return force(scope.names.get(core.temporary), scope);
    case 'atSign':
      return force(scope.names.get(AT_SIGN), scope);
    case 'apply':
      return core.operator.kind === 'standard' ? standardApplication(core, scope) : application(core, scope);
    case 'primitive':
      return primitive(core, scope);
    case 'functionApplication': {
      const key: Core =
        core.args.length === 1
          ? (core.args[0] as Core)
          : { kind: 'tuple', elements: core.args, span: core.span };
      return (
        environmentVariable(core.function, key, scope) ??
        recursiveElement(core.function, key, scope) ??
        elementOf(compileExpression(core.function, scope), wordOf(key, scope), scope)
      );
    }
    case 'field':
      return (
        environmentVariable(core.record, { kind: 'string', value: core.name, span: core.span }, scope) ??
        elementOf(compileExpression(core.record, scope), literal(core.name, scope).text, scope)
      );
    case 'except':
      return except(core, scope);
    case 'if':
    case 'case':
      return conditional(armsOf(core), scope);
    case 'let':
      return scope.compile(core.body, enterLet(core, scope));
    case 'action': {
      const holds = (): string => boolOf(core.action, scope);
      const stays = (): string => isUnchanged(core.subscript, scope);
      return core.box
        ? shortCircuit([holds, stays], true, scope)
        : shortCircuit([() => `!${stays()}`, holds], false, scope);
    }
    default:
      return cached(core, scope, () => costly(core, scope));
  }
}

/** The nodes that loop or build a collection. */
function costly(core: Core, scope: Scope): Operand {
  const words = (cores: readonly Core[]): readonly string[] => cores.map((each) => wordOf(each, scope));
  switch (core.kind) {
    case 'tuple':
      return tupleOf(words(core.elements), scope);
    case 'set':
      return setOf(words(core.elements), scope);
    case 'record':
      return recordOf(
        core.fields.map((field) => [field.name, wordOf(field.value, scope)]),
        scope,
      );
    case 'product':
      return callRuntime((...sets) => tla.cartesianProduct(sets), core.factors, scope);
    case 'functionSet':
      return callRuntime((domain, range) => tla.functionSet(domain, range), [core.domain, core.range], scope);
    case 'recordSet': {
      const names = core.fields.map((field) => field.name);
      return callRuntime(
        (...sets) => tla.makeRecordSet(names, sets),
        core.fields.map(({ value }) => value),
        scope,
      );
    }
    case 'quantifier':
      return quantifier(core, scope);
    case 'choose':
      return choose(core, scope);
    case 'setFilter':
      return setFilter(core, scope);
    case 'setMap':
      return setMap(core, scope);
    case 'function':
      return functionLiteral(core, scope);
    default:
      return bail(scope);
  }
}

function name(core: CoreOf<'name'>, scope: Scope): Operand {
  const { symbol } = core;
  const { layout, constants, procSet, rows } = scope.subject;
  const binding = scope.names.get(symbol.kind === 'self' ? SELF : symbol);
  if (binding !== undefined) return force(binding, scope);
  const variable = variableOf(core, layout);
  if (variable !== undefined) return read(variable, scope.state, scope);
  const constant = constants.get(symbol);
  if (constant !== undefined) return pinned(packLazily(rows.heap, constant), scope);
  switch (symbol.kind === 'translation' && symbol.name) {
    case 'defaultInitValue':
      return literal(tla.defaultInitValue, scope);
    case 'ProcSet':
      return literal(procSet, scope);
    case 'vars':
      return tupleOf(
        layout.variables.flatMap((each) =>
          each.isBeside ? [] : [toWord(read(each, scope.state, scope), scope)],
        ),
        scope,
      );
    default:
      return bail(scope);
  }
}

function primitive(core: CoreOf<'primitive'>, scope: Scope): Operand {
  const { operator, args } = core;
  const [left, right] = args as readonly [Core, Core];
  switch (operator) {
    case '/\\':
    case '\\/':
      return shortCircuit(
        args.map((operand) => () => boolOf(operand, scope)),
        operator === '\\/',
        scope,
      );
    case '=>':
      return shortCircuit([() => `!${boolOf(left, scope)}`, () => boolOf(right, scope)], true, scope);
    case '<=>':
    case '\\equiv':
      return bool(`(${boolOf(left, scope)} === ${boolOf(right, scope)})`);
    case '~':
      return bool(`!${boolOf(left, scope)}`);
    case '=':
    case '#':
    case '/=':
      return bool(
        (operator === '=' ? '' : '!') +
          (equalPrefixes(args, scope) ??
            areEqual(compileExpression(left, scope), compileExpression(right, scope), scope)),
      );
    case '\\in':
    case '\\notin':
      return bool((operator === '\\in' ? '' : '!') + membership(left, right, scope));
    case 'DOMAIN':
      return domainOfFunction(compileExpression(left, scope), scope);
    case "'":
      return primed(left, scope);
    case 'UNCHANGED':
      return bool(isUnchanged(left, scope));
    case 'ENABLED':
      return enabled(left, scope);
    default:
      return cached(core, scope, () => setOperation(core, scope));
  }
}

function setOperation({ operator, args, onDemand }: CoreOf<'primitive'>, scope: Scope): Scalar {
  const [left, right] = args as readonly [Core, Core?];
  const call = (target: string): string =>
    scope.code.compute(`${target}(heap, ${args.map((operand) => lazyOf(operand, scope)).join(', ')})`);
  const single = right?.kind === 'set' && right.elements.length === 1 ? right.elements[0] : undefined;
  const change = (ofSet: string, ofElement: string): Scalar =>
    lazy(
      single === undefined
        ? call(ofSet)
        : scope.code.compute(`${ofElement}(heap, ${lazyOf(left, scope)}, ${wordOf(single, scope)})`),
    );
  switch (operator) {
    case '\\cup':
      return change('union', 'insert');
    case '\\':
      return change('difference', 'remove');
    case '\\cap':
      return lazy(call('intersection'));
    case '\\subseteq':
      return bool(isSubset(left, right as Core, scope));
    case 'SUBSET':
      return callRuntime((set) => tla.powerSet(set), args, scope);
    case 'UNION':
      return left.kind === 'set' || left.kind === 'setMap'
        ? unionOfMembers(left, onDemand === true, scope)
        : lazy(call('bigUnion'));
    default:
      return bail(scope);
  }
}
