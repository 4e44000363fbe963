/**
 * Assembles the PlusCal form of an MPCal algorithm. Each instance becomes a process (processes.ts), and each procedure
 * is copied once for every combination of references that it is passed (procedures.ts):
 *
 *     procedure Add(ref r, n) { a: r := r + n; return; }      procedure Add(n) { a: x := x + n; return; }
 *     archetype A(ref p) { l: call Add(ref p, 1); }       =>  process (P = 1) { l: call Add(1); }
 *     process (P = 1) == instance A(ref x);
 *
 * PlusCal's own stack is not always enough. For example, a recursive call cannot save a local that the same step has
 * changed. That shows only while the bodies are translated, so the assembly then starts again with an explicit stack
 * of records for each process (activations.ts). In that form, the example would be:
 *
 *     procedure Add() { a: x := x + activations[self][1].n; activations[self] := Tail(activations[self]); return; }
 *     process (P = 1) { l: activations[1] := <<[n |-> 1]>> \o activations[1]; call Add(); }
 */
import { hasErrors, warningAt } from '../diagnostics/index.ts';
import type { Span } from '../source/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { ResolvedSpec } from '../resolve/index.ts';
import type { Algorithm, ProcessDefinition, StateVariable } from '../syntax/index.ts';
import { declaration } from './local-variables.ts';
import { functionOn, infix, setOf, tuple } from './trees.ts';
import { AssemblyContext } from './assembly-context.ts';
import type { AssemblyNames } from './assembly-context.ts';
import { ProcedureAssembly } from './procedures.ts';
import { ProcessAssembly } from './processes.ts';

/** Translates a valid Modular PlusCal algorithm to PlusCal. */
export function assemble(
  spec: ResolvedSpec,
  algorithm: Algorithm,
  names: AssemblyNames,
): { readonly algorithm: Algorithm; readonly diagnostics: readonly Diagnostic[] } {
  const plain = new AssemblyContext(spec, algorithm, names, false);
  const result = assembleIn(plain);
  if (!plain.needsActivations && plain.losingParameters.length === 0)
    return { algorithm: result, diagnostics: plain.diagnostics };
  const withActivations = new AssemblyContext(spec, algorithm, names, true);
  const exact = { algorithm: assembleIn(withActivations), diagnostics: withActivations.diagnostics };
  if (plain.needsActivations || !hasErrors(exact.diagnostics)) return exact;
  // The plain form is right unless a lost parameter is read, so it is better than none.
  const spans = new Set(plain.losingParameters.map(({ span }) => span));
  return { algorithm: result, diagnostics: [...plain.diagnostics, ...[...spans].map(lostParametersWarning)] };
}

function lostParametersWarning(span: Span): Diagnostic {
  const message =
    'In the PlusCal form, a tail call can leave this recursive procedure with the parameters of another call.';
  return warningAt('MP907', span, message, { hint: 'Put a label between the call and the return.' });
}

function assembleIn(context: AssemblyContext): Algorithm {
  const { source } = context;
  const variables = context.outside().rewrite(source.variables);
  const procedureAssembly = new ProcedureAssembly(context);
  const processAssembly = new ProcessAssembly(context, procedureAssembly);
  const processes = processAssembly.translate();
  const procedures = procedureAssembly.definitions();
  context.losingParameters = procedureAssembly.losingParameters();
  const { span, fair, options } = source;
  const result: Algorithm = {
    kind: 'algorithm',
    dialect: 'pluscal',
    syntax: 'c',
    fair,
    options,
    name: source.name,
    variables: [...variables, ...processAssembly.functions, ...allActivations(context, processes)],
    define: source.define,
    macros: [],
    procedures,
    mappingMacros: [],
    archetypes: [],
    processes,
    instances: [],
    body: undefined,
    span,
  };
  return context.withFinalNames(result);
}

/** Declares the variable that holds the activation records, if this run uses them. */
function allActivations(
  { activations, fresh }: AssemblyContext,
  processes: readonly ProcessDefinition[],
): readonly StateVariable[] {
  if (activations === undefined) return [];
  const sets = processes.map(({ relation, id }) => (relation === '=' ? setOf(id) : id));
  const all = sets.reduce((joined, one) => infix('\\cup', joined, one));
  const value = functionOn(fresh.like('one'), all, tuple());
  return [declaration({ name: activations, initial: { relation: '=', value } })];
}
