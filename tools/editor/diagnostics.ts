import type { CodeAction, Diagnostic as ProtocolDiagnostic } from 'vscode-languageserver';
import { hasOwnConfig, parseConfig } from '../../checker/config/index.ts';
import { buildModel } from '../../checker/model/index.ts';
import { check, hasErrors, inSourceOrder, lower, SpecTypes, withinStack } from '../../compiler/internals.ts';
import type { Diagnostic } from '../../compiler/internals.ts';
import { specOf } from './configurations.ts';
import { locationOf, rangeOf, textEditOf } from './positions.ts';
import { Document } from './workspace.ts';
import type { Workspace } from './workspace.ts';

/**
 * The problems that `mpcal-ts check` reports before it evaluates anything. Some may lie in modules that the document
 * uses. All spans are in documents.
 */
export function problemsOf(document: Document, workspace: Workspace): readonly Diagnostic[] {
  const spec = document.isConfig ? workspace.remember(specOf, document) : document;
  // Many other programs have files named .cfg.
  if (spec === undefined) return [];
  const ofSpec = workspace.remember(problemsOfSpec, spec);
  const hasConfig = document.isConfig || hasOwnConfig(document);
  const ofConfig = hasConfig ? problemsOfConfig(document, spec, ofSpec, workspace) : [];
  return inSourceOrder([...ofSpec, ...ofConfig]).map((problem) =>
    problem.span.source instanceof Document ? problem : movedTo(document, problem),
  );
}

function problemsOfSpec(spec: Document, workspace: Workspace): readonly Diagnostic[] {
  return withinStack(spec, workspace.moduleFinder(spec), (findModule) => {
    const { value, diagnostics } = check(spec, { findModule });
    const ofTypes = value?.annotations.length ? new SpecTypes(lower(value)).diagnostics : [];
    return { value, diagnostics: [...diagnostics, ...ofTypes] };
  }).diagnostics;
}

function problemsOfConfig(
  document: Document,
  source: Document,
  ofSpec: readonly Diagnostic[],
  workspace: Workspace,
): readonly Diagnostic[] {
  const { value: config, diagnostics } = parseConfig(document);
  if (hasErrors(diagnostics)) return diagnostics;
  const planned = buildModel({ source, config, findModule: workspace.moduleFinder(source), onlyPlans: true });
  const isOfSpec = ({ code, span }: Diagnostic): boolean =>
    ofSpec.some(
      (one) => one.code === code && one.span.source === span.source && one.span.start === span.start,
    );
  // A constant without a value is reported at its declaration, but a spec may have many configurations.
  const own = planned.diagnostics
    .filter((problem) => !isOfSpec(problem))
    .map((problem) => (problem.span.source === document ? problem : movedTo(document, problem)));
  return [...diagnostics, ...own];
}

/** Shows a problem at the first word of a document, with a pointer to its place. */
function movedTo(source: Document, problem: Diagnostic): Diagnostic {
  const word = /^CONSTANTS?\b/m.exec(source.text) ?? /\S+/.exec(source.text);
  const start = word?.index ?? 0;
  const related = [{ span: problem.span, message: 'in the spec' }, ...problem.related];
  return { ...problem, span: { source, start, end: start + (word?.[0].length ?? 0) }, related };
}

export function protocolDiagnostic(problem: Diagnostic): ProtocolDiagnostic {
  const { code, severity, message, hint, span, related } = problem;
  return {
    range: rangeOf(span),
    severity: severity === 'error' ? 1 : 2,
    code,
    source: 'mpcal-ts',
    message: hint === undefined ? message : `${message}\n${hint}`,
    relatedInformation: related.flatMap((other) => {
      const location = locationOf(other.span);
      return location === undefined ? [] : [{ location, message: other.message }];
    }),
  };
}

export function quickFixesOf(problem: Diagnostic): readonly CodeAction[] {
  const { fix } = problem;
  if (!(fix?.span.source instanceof Document)) return [];
  return [
    {
      title: fix.title,
      kind: 'quickfix',
      isPreferred: true,
      diagnostics: [protocolDiagnostic(problem)],
      edit: { changes: { [fix.span.source.uri]: [textEditOf(fix)] } },
    },
  ];
}
