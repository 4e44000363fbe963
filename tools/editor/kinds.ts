/** The icons that editors show for each kind of name. */
import { CompletionItemKind as Item, SymbolKind } from 'vscode-languageserver';
import type { DeclarationKind } from './names/outline.ts';

const kinds: Readonly<Record<DeclarationKind | 'field' | 'keyword', readonly [SymbolKind, Item]>> = {
  module: [SymbolKind.Module, Item.Module],
  constant: [SymbolKind.Constant, Item.Constant],
  variable: [SymbolKind.Variable, Item.Variable],
  operator: [SymbolKind.Function, Item.Function],
  function: [SymbolKind.Function, Item.Function],
  instance: [SymbolKind.Namespace, Item.Module],
  assumption: [SymbolKind.Boolean, Item.Value],
  theorem: [SymbolKind.Boolean, Item.Value],
  algorithm: [SymbolKind.Package, Item.Module],
  macro: [SymbolKind.Method, Item.Method],
  procedure: [SymbolKind.Method, Item.Method],
  archetype: [SymbolKind.Class, Item.Class],
  'mapping macro': [SymbolKind.Interface, Item.Interface],
  process: [SymbolKind.Object, Item.Struct],
  label: [SymbolKind.Event, Item.Event],
  parameter: [SymbolKind.Variable, Item.Variable],
  'bound name': [SymbolKind.Variable, Item.Variable],
  field: [SymbolKind.Field, Item.Field],
  keyword: [SymbolKind.Key, Item.Keyword],
};

export type NameKind = keyof typeof kinds;

export function symbolKind(kind: NameKind): SymbolKind {
  return kinds[kind][0];
}

export function completionKind(kind: NameKind): Item {
  return kinds[kind][1];
}
