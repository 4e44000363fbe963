/** A small system as plain data, so that it can be drawn, printed, run and shrunk. All its values are 0 or 1. */
import type { KindName } from './kinds.ts';

/** Each `§` in the text stands for the next block. */
export interface Statement {
  readonly text: string;
  readonly blocks: readonly Block[];
}
export type Block = readonly Statement[];

export interface Section {
  readonly label: string;
  readonly body: Block;
  /** It is the body of a procedure, which gets all resources and locals by reference. */
  readonly isCalled: boolean;
}

/** An archetype with its `instance` line. Number 1 has the locals a1 and b1. */
export interface Process {
  readonly id: number;
  readonly node: number;
  readonly life: 'volatile' | 'durable' | 'instance';
  /** A second process on the node runs the same archetype. */
  readonly hasTwin: boolean;
  /** Its local b is a value parameter. */
  readonly hasParameter: boolean;
  readonly sections: readonly Section[];
}

export interface Variable {
  readonly name: string;
  readonly kind: KindName;
  /** A random number, from which the kind takes its options. */
  readonly variant: number;
  /** The argument is `ref r`, or `ref r[_]` with an element for each process, or the initial value. */
  readonly form: 'global' | 'element' | 'expression';
}

export interface System {
  readonly nodes: readonly number[];
  readonly processes: readonly Process[];
  readonly variables: readonly Variable[];
  /** The most crashes, in the model and in each run. */
  readonly restarts: number;
  /** The invariant says that these locals never have these values together. */
  readonly forbidden: readonly { readonly id: number; readonly local: string; readonly value: number }[];
}

export function statement(text: string, ...blocks: readonly Block[]): Statement {
  return { text, blocks };
}

export function blockText(block: Block): string {
  const texts = block.map(({ text, blocks }) => {
    const rest = [...blocks];
    return text.replaceAll('§', () => blockText(rest.shift() as Block));
  });
  return texts.join(' ') || 'skip;';
}

export function idsOf({ id, hasTwin }: Process): readonly number[] {
  return hasTwin ? [id, id + 10] : [id];
}

export function mentions({ sections }: Pick<Process, 'sections'>, pattern: string): boolean {
  return sections.some(({ body }) => new RegExp(`\\b${pattern}\\b`).test(blockText(body)));
}

export function usersOf({ processes }: System, { name }: Variable): readonly Process[] {
  return processes.filter((process) => mentions(process, `${name}x?`));
}

export function withoutUnused(system: System): System {
  return {
    ...system,
    variables: system.variables.filter((variable) => usersOf(system, variable).length > 0),
    forbidden: system.forbidden.filter(({ id }) => system.processes.some((process) => process.id === id)),
  };
}
