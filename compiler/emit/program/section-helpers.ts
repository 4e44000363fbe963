import type { Span } from '../../source/index.ts';
import type { Core, CoreArgument, Step } from '../../lower/index.ts';
import { anyCore, coreNodes } from '../../lower/index.ts';
import type { Block, ValueBinding } from '../expressions/block.ts';
import { specialNames } from '../expressions/block.ts';
import { stepExpressions, stepsWithin } from '../definitions.ts';
import type { Doc } from '../../layout/index.ts';
import { group, indent, line } from '../../layout/index.ts';
import type { StateSymbol } from './section-context.ts';
import { fileNameOf } from './landmarks.ts';
import { shortText } from './site-table.ts';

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

/** The values an assertion has read, for its message: temporaries and variables by name, each once. */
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

export function isMappedVariable(node: CoreArgument): boolean {
  return node.kind === 'special' && node.name === 'variable';
}

export function isStateSymbol(symbol: StateSymbol): boolean {
  return symbol.kind === 'variable' || (symbol.kind === 'archetypeParameter' && !symbol.ref);
}

export function merge(into: Set<StateSymbol>, ...others: readonly ReadonlySet<StateSymbol>[]): void {
  for (const other of others) for (const symbol of other) into.add(symbol);
}

/** `raftkvs.tla:210` */
export function placeOf(span: Span): string {
  return `${fileNameOf(span.source)}:${span.source.positionAt(span.start).line}`;
}

/** Quotes the first line of a statement. A line number would change with each edit above it. */
export function statementComment(span: Span): string {
  const lineEnd = span.source.text.indexOf('\n', span.start);
  return `// ${shortText(lineEnd < 0 || lineEnd > span.end ? span : { ...span, end: lineEnd }).replace(/ ?\{$/, '')}`;
}

/** `if (!condition) statement` */
export function unless(condition: Doc, statement: Doc): Doc {
  return group(['if (!', condition, ')', indent([line, statement])]);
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
