/**
 * MPCal gives each body its own names, but PlusCal has one namespace for the whole module. So the translations of all
 * processes and procedures share this context, which hands out names and collects diagnostics.
 */
import { errorAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { ResolvedSpec, Symbol } from '../resolve/index.ts';
import { labelsIn, translatedNames } from '../resolve/index.ts';
import { shownName } from '../resolve/mpcal-names.ts';
import type { Span } from '../source/index.ts';
import { nodesIn } from '../syntax/index.ts';
import type { Algorithm, Expression, Name, ProcedureDefinition, Statement } from '../syntax/index.ts';
import { DeclaredNames } from './declared-names.ts';
import type { DeclaredKind, Renamed } from './declared-names.ts';
import type { Frame, Storage } from './frames.ts';
import { freeName, FreshNames, withNames } from './names.ts';
import { Rewriting } from './rewriting.ts';
import { variable } from './trees.ts';

export interface AssemblyNames {
  /** The names that the module defines outside the algorithm. */
  readonly module: ReadonlySet<string>;
  /** The names bound by units after the algorithm. A variable may keep such a name only if those units refer to it. */
  readonly boundAfter: ReadonlySet<string>;
  /** The symbols that units after the algorithm mention, each with its first occurrence. */
  readonly mentionedAfter: ReadonlyMap<Symbol, Span>;
  /** The labels that those units mention, including strings that may be labels. */
  readonly labelsAfter: ReadonlyMap<string, Span>;
}

/** The state that one run of the assembly shares between processes and procedures: names, storage and diagnostics. */
export class AssemblyContext {
  readonly spec: ResolvedSpec;
  readonly source: Algorithm;
  readonly names: AssemblyNames;
  readonly fresh = new FreshNames();
  private readonly declared = new DeclaredNames(this.fresh);
  /** The names already in use in the PlusCal form. */
  private readonly taken = new Set<string>();
  /** The labels and variables of the MPCal source. Generated names avoid them. */
  private readonly written = new Set<string>();
  /** The variables of plain processes, which PlusCal procedures can see. */
  readonly ofProcesses = new Map<Symbol, Storage>();
  /** The global variable that holds the activation records. Undefined if PlusCal's own stack is used. */
  readonly activations: string | undefined;
  readonly diagnostics: Diagnostic[] = [];
  /** Set when a run without `activations` turns out to need them. */
  needsActivations = false;
  /** The procedures whose parameters a run without `activations` may lose. See call-graph.ts. */
  losingParameters: readonly ProcedureDefinition[] = [];

  constructor(spec: ResolvedSpec, source: Algorithm, names: AssemblyNames, withActivations: boolean) {
    this.spec = spec;
    this.source = source;
    this.names = names;
    for (const one of [
      ...this.names.module,
      ...translatedNames.map((row) => row.name),
      'self',
      'Done',
      'Error',
      ...source.variables.map((declared) => declared.name.text),
      ...source.define.flatMap((definition) =>
        definition.kind === 'recursive' ? [] : [definition.name.text],
      ),
      ...source.instances.map((instance) => instance.name.text),
      ...source.processes.map((process) => process.name.text),
    ])
      this.taken.add(one);
    for (const body of [...source.archetypes, ...source.procedures, ...source.processes]) {
      for (const label of labelsIn(body.body)) this.written.add(label.text);
      for (const declared of [...('params' in body ? body.params : []), ...body.variables])
        this.written.add(declared.name.text);
    }
    this.activations = withActivations ? this.take('activations') : undefined;
  }

  take(base: string): string {
    const chosen = freeName(base, (candidate) => this.taken.has(candidate) || this.written.has(candidate));
    this.taken.add(chosen);
    return chosen;
  }

  symbolOf(declared: Name): Symbol | undefined {
    return this.spec.bindings.declarations.get(declared);
  }

  /** Declares a PlusCal variable, and returns the placeholder for its name. */
  variableName(declared: Name, kind: DeclaredKind, owner: string): string {
    const symbol = this.symbolOf(declared);
    const mentionedAt = symbol && this.names.mentionedAfter.get(symbol);
    const isVariable = symbol?.kind === 'variable' || symbol?.kind === 'archetypeParameter';
    return this.declared.add(isVariable ? shownName(symbol) : declared.text, kind, owner, mentionedAt);
  }

  frame(owner: string, self: Expression, body: readonly Statement[]): Frame {
    const { labelsAfter } = this.names;
    const labels = new Map(
      labelsIn(body).map(({ text: label }) => [
        label,
        this.declared.add(label, 'label', owner, labelsAfter.get(label)),
      ]),
    );
    return { owner, variables: new Map(), references: new Map(), labels, self };
  }

  /** A rewriter for expressions outside any body. */
  outside(self: Expression = variable('self')): Rewriting {
    return new Rewriting(this.spec.bindings, this.fresh, { locationOf: () => undefined, self });
  }

  reportUnsupported(span: Span, message: string, hint: string): void {
    this.diagnostics.push(errorAt('MP801', span, message, { hint }));
  }

  /** Replaces the placeholders in the finished algorithm with their final names. */
  withFinalNames(result: Algorithm): Algorithm {
    const { taken } = this;
    const { procedures, processes } = result;
    const parts = { variables: result.variables, procedures, processes };
    const used = new Set(nodesIn(parts).map((node) => node.kind === 'name' && (node as Name).text));
    const names = this.declared.decided(
      [...procedures, ...processes].map((owner) => owner.name.text),
      { byAll: taken, boundAfter: this.names.boundAfter },
      (id) => used.has(id),
    );
    this.warnOf(this.declared.renamed(names));
    return { ...result, ...withNames(parts, names, taken) };
  }

  /** Warns when a unit after the algorithm mentions a name that was renamed, since its meaning changes. */
  private warnOf(renamed: readonly Renamed[]): void {
    for (const { written, kind, owner, name: text, mentionedAt } of renamed) {
      if (mentionedAt === undefined) continue;
      const what = kind === 'label' ? 'label' : 'variable';
      const message = `The PlusCal form renames the ${what} ${written} of ${owner} to ${text}.`;
      const hint = `Refer to both names, or rename one. In the PlusCal form, ${written} is a different ${what}.`;
      this.diagnostics.push(warningAt('MP907', mentionedAt, message, { hint }));
    }
  }
}
