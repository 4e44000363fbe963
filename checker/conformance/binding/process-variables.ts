/**
 * Finds the variable of the spec behind each name in a log.
 *
 * A log has the archetype's name for a variable. Which variable that is depends on the process, and its `instance` line
 * says so. With
 *
 *   process (Sender \in Senders) == instance ASender(ref boxes[_]) mapping boxes[_] via Fifo;
 *
 * `ASender.net` is the global `boxes` behind the macro `Fifo`, and the local `ASender.sent` is another slot in each
 * sender.
 */
import type { ModelLayout, ModelVariable } from '../../../compiler/internals.ts';
import { anyCore, slotOf, stepExpressions, stepsWithin } from '../../../compiler/internals.ts';
import type { ProcessPlace } from '../../model/internals.ts';

/** The variable behind a reference parameter. */
export interface SharedVariable {
  readonly kind: 'shared';
  readonly slot: number;
  /** The parameter (`AClient.net`), then the global variable (`network`). */
  readonly names: readonly [string, ...string[]];
  readonly macro?: ModelLayout['mappingMacros'][number] | undefined;
  /** The number of `[_]` after the parameter. */
  readonly arity?: number;
  /** True if a read changes the variable, for example by taking a message. */
  readonly isChangedByReads: boolean;
  /**
   * True if writes are meant for the world outside the spec: no archetype reads the variable, or it has one of
   * `outputMacros`.
   */
  readonly isOutput?: boolean;
}

/** A variable that only its process has. */
export interface LocalVariable {
  readonly kind: 'local';
  readonly slot: number;
}

/** A reference parameter of a procedure. Each call decides which variable it stands for. */
export interface ProcedureReference {
  readonly kind: 'procedureReference';
  readonly slot: number;
}

export type ProcessVariable = SharedVariable | LocalVariable | ProcedureReference;

/** The library's macros whose writes leave the program, although the spec reads them too. */
const outputMacros = ['Endpoint', 'Task'];

const readByLayout = new WeakMap<ModelLayout, ReadonlySet<ModelVariable | undefined>>();

/** The variables that some archetype reads through a parameter, or passes to a procedure. */
function readVariables(layout: ModelLayout): ReadonlySet<ModelVariable | undefined> {
  const known = readByLayout.get(layout);
  if (known !== undefined) return known;
  const read = new Set<ModelVariable | undefined>();
  for (const { body, instance } of layout.declarations) {
    const steps = stepsWithin(body.sections.flatMap((section) => section.body));
    const cores = [
      ...steps.flatMap(stepExpressions),
      ...body.variables.flatMap(({ initial }) => initial?.value ?? []),
    ];
    const given = steps.flatMap((step): readonly object[] =>
      step.kind === 'call' ? step.args : step.kind === 'read' ? [step] : [],
    );
    body.params.forEach((parameter, position) => {
      const argument = instance?.args[position];
      if (
        given.some((use) => 'parameter' in use && use.parameter === parameter) ||
        cores.some((core) =>
          anyCore(core, (node) => node.kind === 'nestedRead' && node.parameter === parameter),
        )
      )
        read.add(layout.bySymbol.get(argument?.kind === 'variable' ? argument.variable : parameter));
    });
  }
  readByLayout.set(layout, read);
  return read;
}

/** The variables that a process can name, by the names that logs use: `AClient.net`, `report.box`. */
export function variablesOf(place: ProcessPlace, layout: ModelLayout): ReadonlyMap<string, ProcessVariable> {
  const found = new Map<string, ProcessVariable>();
  const declaration = layout.declarations[place.declaration];
  if (declaration === undefined) return found;
  const { body, instance } = declaration;
  for (const owner of [body, ...layout.procedures]) {
    for (const symbol of [...owner.params, ...owner.variables.map((variable) => variable.symbol)]) {
      const variable = layout.bySymbol.get(symbol);
      if (variable === undefined) continue;
      const isReference = owner !== body && symbol.kind === 'archetypeParameter' && symbol.ref;
      const kind = isReference ? 'procedureReference' : 'local';
      found.set(`${owner.name}.${symbol.name}`, { kind, slot: slotOf(variable, place.base) });
    }
  }
  const read = readVariables(layout);
  body.params.forEach((parameter, position) => {
    const argument = instance?.args[position];
    if (!parameter.ref || argument === undefined) return;
    const variable = layout.bySymbol.get(argument.kind === 'variable' ? argument.variable : parameter);
    if (variable === undefined) return;
    const macro = layout.mappingMacros.find(({ name }) => name === instance?.mappings[position]);
    const isChangedByReads = stepsWithin(macro?.read ?? []).some(({ kind }) => kind === 'setMapped');
    const names = [`${body.name}.${parameter.name}`, variable.name] as const;
    found.set(names[0], {
      kind: 'shared',
      names,
      macro,
      arity: parameter.arity,
      slot: slotOf(variable, place.base),
      isChangedByReads,
      isOutput: outputMacros.includes(macro?.name ?? '') || !read.has(variable),
    });
  });
  return found;
}
