/**
 * Runs single sections, and computes initial values, on a scripted machine.
 *
 * The spec computes all initial values before the first step. A real process may start much later, and read resources
 * or stored data then. Such a process is *deferred*: it gets provisional values at first, so that the state is
 * complete, and its real ones when the log says that it started.
 */
import type { ModelDeclaration, ModelLayout, ModelSection } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ProcessPlace, Program, Reference, RunnerProcess, RunnerStep } from '../../model/internals.ts';
import { Odometer, SectionRunner, noInitialState } from '../../model/internals.ts';
import type { ProcessVariable } from '../binding/process-variables.ts';
import type { ScriptedMachine } from './scripted-machine.ts';

export class ScriptedSections extends SectionRunner {
  /**
   * The processes that get provisional initial values. They take the first choices that work, and change no resource.
   */
  deferred: ReadonlySet<number> = new Set();
  /** If true, the reads of initial values must be those of the script. */
  followsScript = false;
  private readonly scripted: ScriptedMachine;
  /** The archetype of each process declaration. */
  private readonly bodies: readonly ModelDeclaration['body'][];
  private readonly variables: readonly ReadonlyMap<string, ProcessVariable>[];
  /** The scripted references of each process, created on first use. */
  private readonly references: (readonly (Reference | undefined)[])[] = [];

  constructor(
    machine: ScriptedMachine,
    program: Program,
    layout: ModelLayout,
    sections: readonly ModelSection[],
    places: readonly ProcessPlace[],
    variables: readonly ReadonlyMap<string, ProcessVariable>[],
  ) {
    super(machine, program, layout, sections, places);
    this.scripted = machine;
    this.bodies = layout.declarations.map(({ body }) => body);
    this.variables = variables;
  }

  /** Switches the machine to the process of a step. */
  prepare(step: number): { readonly process: RunnerProcess; readonly own: RunnerStep } {
    const { process, own } = this.parts(step);
    if (process === undefined || own === undefined) throw new Error('conformance: there is no such step');
    this.enter(process);
    const number = this.steps[step]?.process ?? -1;
    this.scripted.archetype = this.bodies[process.declaration]?.name ?? '';
    this.scripted.references = this.references[number] ??= this.wrapped(process, number);
    return { process, own };
  }

  /** Runs the section of a prepared step; false if it is blocked. */
  section(process: RunnerProcess, own: RunnerStep): boolean {
    return this.runBody(process, own);
  }

  protected override start(process: RunnerProcess): void {
    if (this.deferred.size === 0 && !this.followsScript) return super.start(process);
    const number = this.pcSlots.indexOf(process.pcSlot);
    if (this.followsScript) this.startByScript(process, number);
    else if (this.deferred.has(number)) this.startProvisionally(process, number);
    else super.start(process);
  }

  private startByScript(process: RunnerProcess, number: number): void {
    const { scripted } = this;
    scripted.references = this.references[number] ??= this.wrapped(process, number);
    super.start(process);
  }

  private startProvisionally(process: RunnerProcess, number: number): void {
    const { scripted } = this;
    const resources = [...(this.variables[number]?.values() ?? [])]
      .filter(({ kind }) => kind === 'shared')
      .map(({ slot }) => [slot, scripted.next[slot] as Value] as const);
    const choices = new Odometer();
    do {
      scripted.provisionalChoices = choices;
      try {
        return super.start(process);
      } catch (error) {
        if (error !== noInitialState) throw error;
      } finally {
        scripted.provisionalChoices = undefined;
        for (const [slot, value] of resources) scripted.next[slot] = value;
      }
    } while (choices.advance());
    throw noInitialState;
  }

  /** The references of a process, each wrapped so that it follows the script. */
  private wrapped(process: RunnerProcess, number: number): readonly (Reference | undefined)[] {
    const body = this.bodies[process.declaration];
    return process.references.map((reference, position) => {
      const name = `${body?.name ?? ''}.${body?.params[position]?.name ?? ''}`;
      if (reference === undefined) return undefined;
      const variable = this.variables[number]?.get(name);
      if (variable?.kind === 'shared' && variable.isChangedByReads)
        this.scripted.changedByReads.add(reference);
      return this.scripted.scripted(reference, name);
    });
  }
}
