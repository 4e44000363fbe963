import { Source } from '../../compiler/source/index.ts';
import type { FindModule } from '../../compiler/internals.ts';
import type { LoweredModel, ModelOverrides } from '../model/index.ts';

/** Instructions for building a model in a worker. Equal recipes must give equal models. */
export type ModelRecipe = SpecRecipe | ExportRecipe;

/** The model of a spec. Workers get `lowered`. The texts identify a saved search, and explain violations. */
export interface SpecRecipe {
  readonly kind: 'spec';
  readonly spec: SpecData;
  readonly lowered: LoweredModel;
}

/** Builds the model by calling the export `name` of `module` (a URL) with `argument`. */
export interface ExportRecipe {
  readonly kind: 'export';
  readonly module: string;
  readonly name: string;
  readonly argument: unknown;
}

/** A Source as plain data. */
interface Text {
  readonly name: string;
  readonly text: string;
}

/** The source text of a spec, its modules and its configuration, with any overrides. */
export interface SpecData {
  readonly source: Text;
  readonly modules: readonly (readonly [string, Text])[];
  readonly config: Text | undefined;
  readonly checksDeadlock: boolean;
  readonly overrides: ModelOverrides;
}

/** The files of a spec again. No other module can be found. */
export function filesOf({ source, modules, config }: Pick<SpecData, 'source' | 'modules' | 'config'>): {
  readonly source: Source;
  readonly findModule: FindModule;
  readonly config: Source | undefined;
} {
  const sourceOf = ({ name, text }: Text): Source => new Source(name, text);
  const byName = new Map(modules.map(([name, text]) => [name, sourceOf(text)]));
  return {
    source: sourceOf(source),
    findModule: (name) => byName.get(name),
    config: config && sourceOf(config),
  };
}

/** Records the modules that were loaded. */
export class ModuleRecorder {
  readonly found = new Map<string, Source>();
  readonly findModule: FindModule;

  constructor(findModule: FindModule) {
    this.findModule = (name) => {
      const source = findModule(name);
      if (source !== undefined) this.found.set(name, source);
      return source;
    };
  }
}

/** The recipe for a spec and its configuration. `modules` must include every module that the spec loads. */
export function specRecipe(spec: {
  readonly lowered: LoweredModel;
  readonly modules: ReadonlyMap<string, Source>;
  readonly config: Source | undefined;
  /** `false` has the effect of `CHECK_DEADLOCK FALSE` in the configuration. */
  readonly deadlock?: boolean | undefined;
  readonly overrides?: ModelOverrides;
}): SpecRecipe {
  const textOf = ({ name, text }: Source): Text => ({ name, text });
  const data: SpecData = {
    source: textOf(spec.lowered.source),
    modules: [...spec.modules].map(([name, source]) => [name, textOf(source)] as const),
    config: spec.config && textOf(spec.config),
    checksDeadlock: spec.deadlock ?? true,
    overrides: spec.overrides ?? {},
  };
  return { kind: 'spec', spec: data, lowered: spec.lowered };
}
