/** The declarations that the syntax alone shows. */
import { labelsIn, spanText } from '../../../compiler/internals.ts';
import type { Algorithm, Module, Name, Source, Span, Statement, Unit } from '../../../compiler/internals.ts';

export type DeclarationKind =
  | 'module'
  | 'constant'
  | 'variable'
  | 'operator'
  | 'function'
  | 'instance'
  | 'assumption'
  | 'theorem'
  | 'algorithm'
  | 'macro'
  | 'procedure'
  | 'archetype'
  | 'mapping macro'
  | 'process'
  | 'label'
  | 'parameter'
  | 'bound name';

/** Anything that a name can mean. The copies that macros and instances make of a symbol are one declaration. */
export interface Declaration {
  readonly kind: DeclarationKind;
  readonly name: string;
  /** The span of the name. Undefined if it is built in. */
  readonly span: Span | undefined;
  /** The text of a built-in module that is written in TLA+. */
  readonly text?: Source;
  /** The whole declaration. */
  readonly extent: Span | undefined;
  /** The part that introduces it, such as `archetype AServer(ref net[_])`. */
  readonly head: string;
  /** Says where it belongs, such as "of archetype AServer". */
  readonly origin?: string;
  readonly children: readonly Declaration[];
}

interface Named {
  readonly name: Name;
  readonly span: Span;
}

export function outlineOf(module: Module): Declaration {
  return declaration('module', module, `MODULE ${module.name.text}`, module.units.flatMap(declaredBy));
}

function declaration(
  kind: DeclarationKind,
  { name, span }: Named,
  head = spanText(span),
  inner: readonly Declaration[] = [],
): Declaration {
  const children = inner
    .filter((child) => child.name !== '')
    .map((child) => ({ ...child, origin: `of ${kind} ${name.text}` }))
    .sort((a, b) => (a.span?.start ?? 0) - (b.span?.start ?? 0));
  return { kind, name: name.text, span: name.span, extent: span, head, children };
}

export function declaredBy(unit: Unit): readonly Declaration[] {
  switch (unit.kind) {
    case 'constants':
      return unit.constants.map((one) => declaration('constant', one, `CONSTANT ${spanText(one.span)}`));
    case 'variables':
      return unit.names.map((name) =>
        declaration('variable', { name, span: name.span }, `VARIABLE ${name.text}`),
      );
    case 'operatorDefinition':
      return [declaration('operator', unit, beforeDefinedAs(unit.span))];
    case 'functionDefinition':
      return [declaration('function', unit, beforeDefinedAs(unit.span))];
    case 'instanceDefinition':
      return [declaration('instance', unit)];
    case 'assume':
      return unit.name === undefined ? [] : [declaration('assumption', { name: unit.name, span: unit.span })];
    case 'skipped':
      return unit.theorem === undefined
        ? []
        : [declaration('theorem', { name: unit.theorem.name, span: unit.span }, beforeDefinedAs(unit.span))];
    case 'nestedModule':
      return [outlineOf(unit.module)];
    case 'algorithmUnit':
      return [algorithmOutline(unit.algorithm)];
    case 'instance':
    case 'recursive':
      return [];
  }
}

function beforeDefinedAs(span: Span): string {
  return spanText(span).replace(/\s*(?:==|≜)[^]*/, '');
}

function algorithmOutline(algorithm: Algorithm): Declaration {
  const { variables, define, macros, procedures, archetypes, mappingMacros, processes, instances } =
    algorithm;
  const withParameters = (kind: DeclarationKind, part: Part): Declaration =>
    bodyOutline(
      kind,
      part,
      `${kind} ${part.name.text}(${part.params?.map(({ span }) => spanText(span)).join(', ')})`,
    );
  return declaration('algorithm', algorithm, `algorithm ${algorithm.name.text}`, [
    ...variables.map((variable) => declaration('variable', variable)),
    ...define.flatMap(declaredBy),
    ...macros.map((macro) => withParameters('macro', macro)),
    ...procedures.map((procedure) => withParameters('procedure', procedure)),
    ...archetypes.map((archetype) => withParameters('archetype', archetype)),
    ...mappingMacros.map((macro) => declaration('mapping macro', macro, `mapping macro ${macro.name.text}`)),
    ...[...processes, ...instances].map((process) =>
      bodyOutline(
        'process',
        process,
        `process (${process.name.text} ${process.relation} ${spanText(process.id.span)})`,
      ),
    ),
    ...labelsOf(algorithm.body),
  ]);
}

interface Part extends Named {
  readonly params?: readonly Named[];
  readonly variables?: readonly Named[];
  readonly body?: readonly Statement[];
}

function bodyOutline(kind: DeclarationKind, part: Part, head: string): Declaration {
  const { params = [], variables = [], body } = part;
  return declaration(kind, part, head, [
    ...params.map((param) => declaration('parameter', param)),
    ...variables.map((variable) => declaration('variable', variable)),
    ...labelsOf(body),
  ]);
}

function labelsOf(body: readonly Statement[] = []): readonly Declaration[] {
  return labelsIn(body).map((name) => declaration('label', { name, span: name.span }, `${name.text}:`));
}
