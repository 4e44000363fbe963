import type {
  Expression,
  LoweredOperator,
  Name,
  OperatorDefinition,
  Span,
} from '../../../compiler/internals.ts';
import type { Source } from '../../../compiler/internals.ts';
import { definitionOf, hasErrors, parseExpression } from '../../../compiler/internals.ts';
import type { Diagnostic } from '../../../compiler/internals.ts';
import type { ConfigName } from '../../config/index.ts';

/** An expression that a configuration names, such as an invariant, a property or a view. */
export interface NamedExpression {
  readonly name: string;
  readonly span: Span;
  /** The definition that is added to the spec to hold the expression. */
  readonly unit: OperatorDefinition;
}

/** Wraps a name, or a command-line expression, in a definition. A name such as `M!Inv` is looked up in the instance. */
export function namedExpression(name: ConfigName, number: number): NamedExpression {
  const parts = partsOf(name);
  const last = parts.pop() as Name;
  const { span } = name;
  const body: Expression = {
    kind: 'application',
    steps: parts.map((part) => ({ kind: 'instanceStep', name: part, args: [], span })),
    name: last,
    args: [],
    span,
  };
  return { name: name.text, span, unit: definitionOf(`model$${number}`, body, span) };
}

/** Splits `M!Inv` into its names. */
export function partsOf({ text: whole, span }: ConfigName): Name[] {
  return Array.from(whole.matchAll(/[^!]+/g), ({ 0: text, index }) => {
    const start = span.start + index;
    return { kind: 'name', text, span: { ...span, start, end: start + text.length } };
  });
}

/** Parses an expression given as text. */
export function writtenExpression(
  source: Source,
  number: number,
): { readonly expression: NamedExpression | undefined; readonly diagnostics: readonly Diagnostic[] } {
  const { value, diagnostics } = parseExpression(source);
  if (hasErrors(diagnostics)) return { expression: undefined, diagnostics };
  const span = { source, start: 0, end: source.text.length };
  return {
    expression: { name: source.text.trim(), span, unit: definitionOf(`model$${number}`, value, span) },
    diagnostics,
  };
}

/** The span of the definition that a bare name refers to, or else the span of the name itself. */
export function definitionSpan(added: LoweredOperator): Span {
  const { definition } = added;
  const span = definition.kind === 'operator' ? definition.body.span : definition.span;
  if (definition.kind !== 'operator' || definition.body.kind !== 'apply') return span;
  return definition.body.operator.span ?? span;
}
