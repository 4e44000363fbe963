import type { ModelProgram } from '../../../compiler/internals.ts';
import { noteEnumeration } from '../../../runtime/tla/enumeration-meter.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Action } from './actions.ts';
import type { Machine, Initialisation } from './machine.ts';
import type { MappingBodies } from './reference.ts';
import type { Runtime } from './runtime.ts';
import type { TypeSets } from './type-checks.ts';

/** Generated code that returns a value. */
export type Evaluation = (machine: Machine) => Value;
/** Code of a critical section; see `Section` results in `machine.ts`. */
export type SectionBody = (machine: Machine) => number;

/** The object that the source of a `ModelProgram` returns. */
export interface Program {
  readonly memoSize: number;
  readonly expressions: readonly Evaluation[];
  readonly constantDefinitions: readonly Evaluation[];
  readonly transitions: readonly Action[];
  readonly ids: readonly (Evaluation | undefined)[];
  readonly initShared: Initialisation;
  readonly initProcedures: Initialisation;
  readonly initArguments: readonly Initialisation[];
  readonly initOwn: readonly Initialisation[];
  readonly initCalled: readonly Initialisation[];
  /** Undefined if the spec has no annotations. */
  readonly typeSets: TypeSets | undefined;
  readonly sections: readonly SectionBody[];
  readonly mappings: readonly MappingBodies[];
}

type Entry = (...args: readonly unknown[]) => unknown;

/**
 * Loads generated code. A deferred expression or transition is emitted at its first call. The text comes from the
 * compiler, which writes spec texts into it as quoted strings only.
 */
export function loadProgram(program: ModelProgram, runtime: Runtime): Program {
  const shared = { $countCall: () => noteEnumeration(1) };
  const load = (source: string): unknown =>
    new Function('runtime', '$shared', `'use strict';\n${source}`)(runtime, shared);
  const loaded = load(program.source) as Program;
  const supplements: unknown[] = [];
  for (const list of ['expressions', 'transitions'] as const) {
    const entries = loaded[list] as (Entry | undefined)[];
    entries.forEach((entry, index) => {
      let code: Entry | undefined;
      const loadEntry = (): Entry => {
        const sources = program.supplement(list, index);
        for (const source of sources.slice(supplements.length)) supplements.push(load(source));
        return (entries[index] = supplements[sources.length - 1] as Entry);
      };
      entries[index] = entry ?? ((...args) => (code ??= loadEntry())(...args));
    });
  }
  return loaded;
}
