import type { Core, FindModule, LoweredSpec, Source, Span } from '../../compiler/internals.ts';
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
  /** By their sorted fields: the definitions of sets of records, and then those of single records. */
  private readonly records = [new Map<string, string[]>(), new Map<string, string[]>()] as const;
  /** The names of numbers that the spec gives to a field, by the field and the number. */
  private readonly codes = new Map<string, string | undefined>();

  constructor(spec?: LoweredSpec, sources: readonly SourceText[] = []) {
    this.sources = sources.map(({ name, text }) => ({ name, text }));
    const { archetypes = [], procedures = [], processes = [] } = spec?.algorithm ?? {};
    for (const { name, sections } of [...processes, ...procedures, ...archetypes])
      for (const { label, span } of sections) this.labels.set(`${name}.${label}`, span).set(label, span);
    const numbers = new Map<string, number>();
    for (const { symbol, definition, params } of spec?.operators ?? []) {
      if (!this.labels.has(symbol.name)) this.labels.set(symbol.name, definition.body.span);
      const { body } = definition;
      if (sources.some(({ name }) => name === body.span.source.name))
        for (const { kind, fields } of recordsIn(body)) {
          const known = this.records[kind === 'record' ? 1 : 0];
          const key = keyOf(fields.map(({ name }) => name));
          known.set(key, [...new Set([...(known.get(key) ?? []), symbol.name])]);
        }
      if (params.length > 0) continue;
      if (body.kind === 'integer') numbers.set(symbol.name, Number(body.value));
      if (body.kind === 'string')
        this.names.set(body.value, this.names.has(body.value) ? undefined : symbol.name);
    }
    for (const { text } of sources)
      for (const [, field, name = ''] of text.matchAll(
        /\b(\w+) *(?:\|->|=|(?:\[[^\]\n]*\] *)?:=) *([A-Za-z]\w*)/g,
      )) {
        const key = `${field} ${numbers.get(name)}`;
        if (numbers.has(name))
          this.codes.set(key, this.codes.has(key) && this.codes.get(key) !== name ? undefined : name);
      }
  }

  /** `PUT_REQ` for 3, if the spec has `PUT_REQ == 3`, and `typ |-> PUT_REQ`, `typ = PUT_REQ` or `typ[i] := PUT_REQ`. */
  nameOfCode(field: string, code: number): string | undefined {
    return this.codes.get(`${field} ${code}`);
  }

  /** `Order`, if only `Order == [item : STRING]` or `Order(x) == [item |-> x]` has these fields. */
  nameOfRecord(fields: readonly string[]): string | undefined {
    return this.records.map((known) => known.get(keyOf(fields))).find((names) => names?.length === 1)?.[0];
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

/** A record, a set of records, or those of a union. */
function recordsIn(core: Core): readonly Extract<Core, { kind: 'record' | 'recordSet' }>[] {
  if (core.kind === 'record' || core.kind === 'recordSet') return [core];
  return core.kind === 'primitive' && core.operator === '\\cup' ? core.args.flatMap(recordsIn) : [];
}

function keyOf(fields: readonly string[]): string {
  return fields.toSorted().join();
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
