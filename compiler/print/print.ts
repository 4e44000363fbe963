/** Prints a whole tree without its source's comments and blank lines. To keep those, use format.ts. */
import { spanText } from '../source/index.ts';
import type { Algorithm, Expression, Module, Unit } from '../syntax/index.ts';
import { algorithmText } from './algorithm-printer.ts';
import { align, layout } from '../layout/index.ts';
import type { Doc } from '../layout/index.ts';
import {
  commentAbove,
  definitionDoc,
  expressionDoc,
  instanceDoc,
  parameterText,
} from './expression-printer.ts';
import { pageWidth } from './writer.ts';

/**
 * Prints a tree as text that parses back to the same tree. Operators and numerals keep their source spelling, and
 * parentheses are added where needed. Only the comments stored in the tree are printed.
 */
export function print(tree: Module | Algorithm | Expression): string {
  switch (tree.kind) {
    case 'module':
      return moduleText(tree);
    case 'algorithm':
      return `${algorithmText(tree, { column: 0, showsFair: true })}\n`;
    default:
      return docText(expressionDoc(tree));
  }
}

function docText(doc: Doc): string {
  return layout(doc, { width: pageWidth, column: 0, after: '' });
}

function moduleText({ name, extends: extended, units }: Module): string {
  const head = `---- MODULE ${name.text} ----`;
  const names = extended.map(({ text }) => text).join(', ');
  const parts = units.map((unit) => `${unitText(unit)}\n\n`);
  return `${head}\n${names === '' ? '' : `EXTENDS ${names}\n`}\n${parts.join('')}====\n`;
}

function unitText(unit: Unit): string {
  switch (unit.kind) {
    case 'operatorDefinition':
    case 'functionDefinition':
    case 'instanceDefinition':
      return docText([commentAbove(unit), unit.local ? 'LOCAL ' : '', definitionDoc(unit)]);
    case 'recursive':
      return docText(definitionDoc(unit));
    case 'constants':
      return `CONSTANTS ${unit.constants.map(parameterText).join(', ')}`;
    case 'variables':
      return `VARIABLES ${unit.names.map(({ text }) => text).join(', ')}`;
    case 'instance':
      return docText([unit.local ? 'LOCAL ' : '', instanceDoc(unit)]);
    case 'assume': {
      const head = unit.name === undefined ? 'ASSUME ' : `ASSUME ${unit.name.text} == `;
      return docText([head, align(expressionDoc(unit.body))]);
    }
    case 'skipped':
      return spanText(unit.span);
    case 'nestedModule':
      return moduleText(unit.module);
    case 'algorithmUnit': {
      const { algorithm } = unit;
      const options = algorithm.options.map((word) => `-${word}`).join(' ');
      const above = options === '' ? '' : `PlusCal options (${options})\n`;
      return `(*\n${above}${algorithmText(algorithm, { column: 0, showsFair: true })}\n*)`;
    }
  }
}
