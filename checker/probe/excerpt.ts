import type { Definition, Module, Span, Unit } from '../../compiler/internals.ts';
import { spanText } from '../../compiler/internals.ts';

/** The parts of a module that some text needs, for use in another module. */
export interface Excerpt {
  readonly extended: readonly string[];
  /** Declarations and definitions, in their order. */
  readonly units: readonly string[];
  /** Macros and mapping macros. */
  readonly macros: readonly string[];
}

interface Piece {
  readonly isMacro: boolean;
  /** Undefined if it is always needed. */
  readonly names: readonly string[] | undefined;
  readonly text: string;
}

/** The pieces that define one of `words`, and those that they mention in turn. `ownNames` are never looked up. */
export function excerptOf(module: Module, words: readonly string[], ownNames: readonly string[]): Excerpt {
  const pieces = module.units.flatMap(piecesOf);
  const needed = new Set<Piece>();
  const wanted = new Set(words.filter((word) => !ownNames.includes(word)));
  const isWanted = (piece: Piece): boolean =>
    !needed.has(piece) && (piece.names?.some((name) => wanted.has(name)) ?? true);
  for (let piece = pieces.find(isWanted); piece !== undefined; piece = pieces.find(isWanted)) {
    needed.add(piece);
    for (const word of wordsIn(piece.text)) wanted.add(word);
  }
  const texts = (areMacros: boolean): readonly string[] =>
    pieces.filter((piece) => needed.has(piece) && piece.isMacro === areMacros).map(({ text }) => text);
  return { extended: module.extends.map(({ text }) => text), units: texts(false), macros: texts(true) };
}

/** The names and the operator symbols outside comments and strings. */
export function wordsIn(text: string): readonly string[] {
  const code = text.replace(/"(?:\\.|[^"\\])*"|\\\*.*|\(\*[^]*?\*\)/g, ' ');
  return code.match(/\\?\w+|[^\w\s()[\]{},]+/g) ?? [];
}

function piecesOf(unit: Unit): readonly Piece[] {
  switch (unit.kind) {
    case 'operatorDefinition':
    case 'functionDefinition':
    case 'instanceDefinition':
    case 'recursive':
      return [definition(unit)];
    case 'constants':
      return unit.constants.map(({ name, span }) => ({
        isMacro: false,
        names: [name.text],
        text: `CONSTANT ${spanText(span)}`,
      }));
    case 'instance':
      return [{ isMacro: false, names: undefined, text: aligned(unit.span) }];
    case 'algorithmUnit': {
      const { define, macros, mappingMacros } = unit.algorithm;
      const all = [...macros, ...mappingMacros];
      return [
        ...define.map(definition),
        ...all.map(({ name, span }) => ({ isMacro: true, names: [name.text], text: aligned(span) })),
      ];
    }
    default:
      return [];
  }
}

function definition(unit: Definition): Piece {
  const names = unit.kind === 'recursive' ? unit.operators.map(({ name }) => name.text) : [unit.name.text];
  return { isMacro: false, names, text: aligned(unit.span) };
}

/** The text in its columns, on which the meaning of a bulleted list depends. */
function aligned(span: Span): string {
  return ' '.repeat(span.source.positionAt(span.start).column - 1) + spanText(span);
}
