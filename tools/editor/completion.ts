import type { CompletionItem } from 'vscode-languageserver';
import { configKeywords, configTokens, isConfigKeyword } from '../../checker/config/index.ts';
import {
  labelsIn,
  moduleSpellings,
  nodesIn,
  standardModuleNames,
  statementSpellings,
  symbolSpellings,
} from '../../compiler/internals.ts';
import type { Algorithm, Name, NamedSlot } from '../../compiler/internals.ts';
import { specOf } from './configurations.ts';
import { completionKind } from './kinds.ts';
import type { NameKind } from './kinds.ts';
import { bodiesOf } from './names/algorithm-names.ts';
import type { DeclarationKind } from './names/outline.ts';
import { namesOfSpec, SpecNames } from './names/spec-names.ts';
import { touches } from './positions.ts';
import { Document } from './workspace.ts';
import type { Workspace } from './workspace.ts';

/** The words that may stand at a cursor, the nearest scope first. The editor filters them by what has been typed. */
export function completionsAt(
  document: Document,
  offset: number,
  workspace: Workspace,
): readonly CompletionItem[] {
  const { text } = document;
  let start = offset;
  let end = offset;
  while (/\w/.test(text.charAt(start - 1))) start -= 1;
  while (/\w/.test(text.charAt(end))) end += 1;
  const items = document.isConfig
    ? inConfig(document, start, workspace)
    : inSpec(document, start, end, workspace);
  const unique = new Map(items.toReversed().map((item) => [item.label, item]));
  return items
    .filter((item) => unique.get(item.label) === item && /^\w+$/.test(item.label))
    .map((item, index) => ({ ...item, sortText: String(index).padStart(5, '0') }));
}

function words(kind: NameKind, labels: Iterable<string>): readonly CompletionItem[] {
  return Array.from(labels, (label) => ({ label, kind: completionKind(kind), detail: kind }));
}

function named(
  kind: DeclarationKind,
  parts: readonly { readonly name: Name }[] = [],
): readonly CompletionItem[] {
  return words(
    kind,
    parts.map(({ name }) => name.text),
  );
}

function meanings(
  slots: Iterable<NamedSlot>,
  { table }: SpecNames,
  isWanted: (kind: DeclarationKind) => boolean = () => true,
): readonly CompletionItem[] {
  return [...slots].flatMap(([label, slot]) => {
    const { kind, head } = table.meaningOf(slot) ?? {};
    return kind && isWanted(kind) ? [{ label, kind: completionKind(kind), detail: head ?? label }] : [];
  });
}

/** These end a line after an expression. If they were not offered, Enter would turn `do` into `done` or DOMAIN. */
const lineEnds = ['do', 'then', 'else', 'or', 'begin', 'end', 'define', 'variable', 'variables'];

const beforeNewName =
  /(?:\b(?:VARIABLES?|CONSTANTS?|MODULE|RECURSIVE|variables?)|--(?:fair\s+)?(?:algorithm|mpcal))\s+(?:\w+\s*,\s*)*$/;

function inSpec(
  document: Document,
  start: number,
  end: number,
  workspace: Workspace,
): readonly CompletionItem[] {
  // The resolver reports the scope of each name, so a name must stand here. It keeps the columns of the line.
  const placeholder = 'z'.repeat(Math.max(1, end - start));
  const probe = new Document(
    document.uri,
    document.text.slice(0, start) + placeholder + document.text.slice(end),
  );
  const names = new SpecNames(probe, workspace, start);
  const { algorithm, candidates } = names;
  const isInAlgorithm = algorithm !== undefined && touches(algorithm.span, probe, start);
  const before = probe.text.slice(Math.max(0, start - 500), start);
  const line = before.replace(/^[^]*[\r\n]/, '');
  if (names.isProse(start) || line.endsWith('/\\')) return meanings(candidates ?? [], names);
  // Editors replace the word after the backslash.
  if (line.endsWith('\\'))
    return [...new Set(['\\A', '\\E', ...symbolSpellings])]
      .filter((spelling) => spelling.startsWith('\\'))
      .map((spelling) => ({ label: spelling.slice(1), kind: completionKind('operator'), detail: spelling }));
  // A new name is no use of an old one.
  if (beforeNewName.test(before.replace(/\\\*.*|\(\*(?:(?!\(\*)[^])*?\*\)|\([\s_,]*\)/g, ' '))) return [];
  if (/(?<!\.)\.$/.test(before)) return words('field', fieldsOf(names, placeholder));
  if (/\bEXTENDS\s+(?:\w+\s*,\s*)*$|\bINSTANCE\s+$/.test(before)) {
    const files = workspace.modulesAround(document).filter((other) => other !== document);
    return words('module', [...files.map(({ stem }) => stem), ...standardModuleNames()]);
  }
  const inScope = meanings(candidates ?? [], names);
  if (before.endsWith('!')) return inScope;
  if (!isInAlgorithm) return [...inScope, ...words('keyword', moduleSpellings())];
  switch (/(\w+)\s+$/.exec(before)?.[1]) {
    case 'goto':
      return words('label', [...labelsAround(algorithm, start), 'Done']);
    case 'end':
      return words('keyword', statementSpellings());
    case 'call':
      return named('procedure', algorithm.procedures);
    case 'instance':
      return named('archetype', algorithm.archetypes);
    case 'via':
      return [
        ...named('mapping macro', algorithm.mappingMacros),
        ...words('mapping macro', names.offeredMacros),
      ];
    case 'mapping': {
      const { args = [] } = algorithm.instances.findLast(({ span }) => span.start < start) ?? {};
      return [
        ...named(
          'variable',
          args.filter((one) => one.kind === 'refArgument'),
        ),
        ...words('keyword', ['macro']),
      ];
    }
    default: {
      const startsStatement = /(?:[;{}:)]|\b(?:begin|do|then|else|either|or)|\\\*.*\n)\s*$/.test(before);
      const statements = [...named('macro', algorithm.macros), ...words('keyword', statementSpellings())];
      const lower = startsStatement ? statements : words('keyword', lineEnds);
      return [...inScope, ...lower, ...words('keyword', moduleSpellings())];
    }
  }
}

function labelsAround(algorithm: Algorithm, offset: number): readonly string[] {
  const body = bodiesOf(algorithm).find((statements) =>
    statements.some(({ span }) => span.start <= offset && offset <= span.end),
  );
  return labelsIn(body ?? [])
    .map(({ span }) => span.source.text.slice(span.start, span.end))
    .filter((text) => /^\w+$/.test(text));
}

/** Expressions have no types, so any field of the spec's records may follow a dot. */
function fieldsOf({ modules, fragments }: SpecNames, placeholder: string): readonly string[] {
  const own = modules.filter(({ outline }) => outline.span !== undefined).map(({ module }) => module);
  return (nodesIn([own, fragments]) as readonly { kind: string; name?: Name; field?: Name }[])
    .filter(({ kind }) => kind === 'recordField' || kind === 'fieldStep' || kind === 'fieldAccess')
    .map(({ name, field }) => (field ?? name)?.text ?? '')
    .filter((text) => text !== placeholder)
    .sort();
}

function inConfig(config: Document, start: number, workspace: Workspace): readonly CompletionItem[] {
  const before = configTokens(config).tokens.filter(({ span }) => span.start < start);
  const last = before.at(-1);
  const gap = config.text.slice(last?.span.end ?? 0, start);
  if (/\\\*.*$|\(\*(?![^]*\*\))/.test(gap) || (last?.kind === 'string' && last.span.end > start)) return [];
  const keywords = words(
    'keyword',
    configKeywords.filter((word) => !word.startsWith('TYPE')),
  );
  const statement = before.findLast(({ text }) => isConfigKeyword(text))?.text;
  // Any other word after `=` is a model value.
  if (last?.text === '=' && /^[^TF\W]/.test(config.text.charAt(start))) return [];
  if (last?.text === 'CHECK_DEADLOCK' || last?.text === '=') return words('keyword', ['TRUE', 'FALSE']);
  const spec = workspace.remember(specOf, config);
  if (spec === undefined || statement === undefined || statement === 'CHECK_DEADLOCK') return keywords;
  const names = workspace.remember(namesOfSpec, spec);
  const scope = names.module()?.scope;
  const instance = scope?.find(/(\w+)!$/.exec(config.text.slice(0, start).slice(-200))?.[1] ?? '')?.entry;
  if (instance?.kind === 'instance') return meanings(instance.members, names);
  const slots = [...(scope?.usable() ?? [])].filter(([, { entry }]) => entry.kind !== 'standard');
  const isFormula = (kind: DeclarationKind): boolean => ['operator', 'function', 'instance'].includes(kind);
  if (last?.text === '<-') return meanings(slots, names, isFormula);
  if (statement.startsWith('CONSTANT'))
    return [...meanings(slots, names, (kind) => kind === 'constant'), ...keywords];
  const plain = slots.filter(([, { entry }]) => entry.kind !== 'operator' || entry.params.length === 0);
  return [...meanings(plain, names, isFormula), ...keywords];
}
