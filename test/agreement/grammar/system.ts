/** A small system as plain data, so that it can be drawn, printed, run and shrunk. */
import type { KindName } from './kinds.ts';

/** Each `§` in the text stands for the next block. */
export interface Statement {
  readonly text: string;
  readonly blocks: readonly Block[];
  /** Replaces the text in the stressed version of the system. */
  readonly stressedText?: string | undefined;
}
export type Block = readonly Statement[];

export interface Section {
  readonly label: string;
  readonly body: Block;
  /** It is the body of a procedure, which gets all resources and locals by reference. */
  readonly isCalled?: boolean;
  /** The initial value of that procedure's own local, which its body first copies to the local a. */
  readonly initial?: string | undefined;
}

/** An archetype with its `instance` line. Number 1 has the locals a1 and b1, which are 0 or 1. */
export interface Process {
  readonly id: number;
  readonly sections: readonly Section[];
  /** An `instance` is durable too, and runs through `node.instances` if its resources allow that. */
  readonly life: 'volatile' | 'durable' | 'instance';
  readonly fairness: 'unfair' | 'fair' | 'fair+';
  /** A second process runs the same archetype. */
  readonly hasTwin?: boolean;
  /** Its local b is a value parameter. */
  readonly hasParameter?: boolean;
  /** The initial value of its local a. Default: 0. */
  readonly initial?: string | undefined;
  /** The settings put all such processes on one node. */
  readonly isNeighbour?: boolean;
  /** Its node never crashes, unless another process there may. */
  readonly isSpared?: boolean;
}

export interface Variable {
  readonly name: string;
  readonly kind: KindName;
  /** A random number, from which the kind takes its options. */
  readonly variant: number;
  /**
   * The argument is `ref r`, or `ref r[_]` with an element for each process, or the initial value. A `table` is `ref r[_]`
   * with two elements that all processes use.
   */
  readonly form: 'global' | 'element' | 'expression' | 'table';
  /** The requests of a call or an input may be paths, and an output may get the results of a task. Default: bits. */
  readonly carries?: 'paths' | 'results' | undefined;
}

export interface LocalValue {
  readonly id: number;
  readonly local: string;
  readonly value: number;
}

/** The spec's own check. */
export type Claim =
  | { readonly kind: 'no deadlock' }
  /** These processes finish, unless a clock ends first. */
  | { readonly kind: 'termination'; readonly ids: readonly number[] }
  /** These locals never have these values together. */
  | { readonly kind: 'invariant'; readonly forbidden: readonly LocalValue[] };

/** The ways in which the stressed version of a system differs from it. See stress.ts. */
export interface Stress {
  /** The ids of the processes that become durable. */
  readonly durableIds: readonly number[];
  /** Process 1 gets a twin. */
  readonly addsTwin: boolean;
  /** Processes 1 and 2 share a node. */
  readonly joinsNodes: boolean;
  /** The limit that the buffers reach. */
  readonly limit: 'none' | 'messages' | 'bytes';
  /** Some messages are longer than a frame, or than the buffer of a socket. */
  readonly hasPadding: boolean;
  /** The shape of a large local that each write changes. */
  readonly ballast: 'sequence' | 'set' | 'table' | 'pages' | undefined;
}

export interface System {
  readonly processes: readonly Process[];
  readonly variables: readonly Variable[];
  readonly claim: Claim;
  /** The most crashes, in the model and in each run. */
  readonly restarts: number;
  /** The constant `Rounds` of the model, which bounds the counted loops. */
  readonly rounds: number;
  /** The same constant in one of the runs. */
  readonly roundsUnderLoad?: number | undefined;
  /** The settings give each buffer hardly any room. */
  readonly hasTinyBuffers?: boolean;
  /** Without it, the system has no stressed version. */
  readonly stress?: Stress | undefined;
  /** This is the stressed version. */
  readonly isStressed?: boolean;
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

export function processOf({ processes }: System, self: number): Process {
  return processes.find((process) => idsOf(process).includes(self)) as Process;
}

export type Code = Pick<Process, 'sections' | 'initial'>;

export function mentions({ sections, initial = '' }: Code, pattern: string): boolean {
  const text = [
    initial,
    ...sections.flatMap((section) => [section.initial ?? '', blockText(section.body)]),
  ].join(' ');
  return new RegExp(`\\b${pattern}\\b`).test(text);
}

export function usersOf({ processes }: System, { name }: Variable): readonly Process[] {
  return processes.filter((process) => mentions(process, `${name}x?`));
}

export function withoutUnused(system: System): System {
  return { ...system, variables: system.variables.filter((one) => usersOf(system, one).length > 0) };
}
