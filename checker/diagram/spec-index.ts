import type { FindModule, LoweredSpec, Source, Span } from '../../compiler/internals.ts';
import { checkWithUnits } from '../../compiler/internals.ts';
import { placeOf } from '../trace/index.ts';
import type { SourcePosition } from '../trace/index.ts';
import type { Box, SourceText } from './diagram.ts';

/** A spec and the way to its modules. */
export interface SpecFiles {
  readonly source: Source;
  readonly findModule: FindModule;
}

/** Links a diagram to its spec. */
export class SpecIndex {
  readonly sources: readonly SourceText[];
  private readonly labels = new Map<string, Span>();
  /** The definition of each string, or undefined if it has several. */
  private readonly names = new Map<string, string | undefined>();

  constructor(spec?: LoweredSpec, sources: readonly SourceText[] = []) {
    this.sources = sources.map(({ name, text }) => ({ name, text }));
    const { archetypes = [], procedures = [], processes = [] } = spec?.algorithm ?? {};
    for (const { name, sections } of [...processes, ...procedures, ...archetypes])
      for (const { label, span } of sections) this.labels.set(`${name}.${label}`, span).set(label, span);
    for (const { symbol, definition, params } of spec?.operators ?? []) {
      if (!this.labels.has(symbol.name)) this.labels.set(symbol.name, definition.body.span);
      if (params.length > 0 || definition.body.kind !== 'string') continue;
      const { value } = definition.body;
      this.names.set(value, this.names.has(value) ? undefined : symbol.name);
    }
  }

  /** The position of `AServer.start`, `start` or an action. */
  placeOf(label: string): SourcePosition | undefined {
    const span = this.labels.get(label);
    return span && placeOf(span);
  }

  /** `LockRequest` for "lkr", if the spec has `LockRequest == "lkr"`. Otherwise the string itself. */
  nameOf(tag: string): string {
    return this.names.get(tag) ?? tag;
  }

  /** A page holds only the files that its steps point to. */
  sourcesOf(boxes: readonly Box[]): readonly SourceText[] {
    const files = new Set(boxes.map(({ source }) => source?.file));
    return this.sources.filter(({ name }) => files.has(name));
  }
}

/** A live run is drawn again and again. */
const known = new WeakMap<SpecFiles, SpecIndex>();

/** The index knows no labels and no names without a spec, or if the spec has errors. */
export function indexOfSpec(files: SpecFiles | undefined): SpecIndex {
  if (files === undefined) return new SpecIndex();
  const index = known.get(files) ?? compiled(files);
  known.set(files, index);
  return index;
}

function compiled({ source, findModule }: SpecFiles): SpecIndex {
  const sources = new Map([[source.name, source]]);
  const noting: FindModule = (name) => {
    const found = findModule(name);
    if (found !== undefined) sources.set(found.name, found);
    return found;
  };
  const { value } = checkWithUnits(source, { findModule: noting }, []);
  return new SpecIndex(value?.spec, [...sources.values()]);
}
