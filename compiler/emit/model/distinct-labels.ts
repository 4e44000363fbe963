/**
 * In Modular PlusCal each body has its own labels, but in a model `pc` alone says where a process is. If an archetype
 * and a procedure both have a label `start`, that value would be ambiguous.
 *
 * So the procedure's label gets a new name, as in the PlusCal form. `Section.written` keeps the name from the spec.
 */
import type { JumpTarget, LoweredArchetype, LoweredSpec, Section, Step } from '../../lower/index.ts';
import type { ModelLayout } from './layout.ts';
import { distinctNames } from './names.ts';

/** The spec with each clashing label of a procedure renamed, together with the jumps to it. */
export function withDistinctLabels(spec: LoweredSpec): LoweredSpec {
  const { algorithm } = spec;
  if (algorithm?.isModular !== true || algorithm.procedures.length === 0) return spec;
  const { archetypes, instances, procedures, processes } = algorithm;
  const running = archetypes.filter(({ name }) => instances.some(({ archetype }) => archetype === name));
  const taken = new Set(
    [...running, ...processes].flatMap(({ sections }) => sections.map(({ label }) => label)),
  );
  const labels = procedures.flatMap(({ name: owner, sections }) =>
    sections.map((section) => ({ section, written: section.label, owner, kind: 'label' as const })),
  );
  const names = new Map(distinctNames(taken, labels).map((name, at) => [labels[at]?.section, name]));
  const renamed = procedures.map((procedure) =>
    withLabels(procedure, (section) => names.get(section) as string),
  );
  return { ...spec, algorithm: { ...algorithm, procedures: renamed } };
}

/** The value of `pc` at a label of an archetype or a procedure. */
export function modelLabel({ procedures }: ModelLayout, owner: string, label: string): string {
  const procedure = procedures.find(({ name }) => name === owner);
  return procedure?.sections.find(({ written }) => written === label)?.label ?? label;
}

function withLabels(procedure: LoweredArchetype, nameOf: (section: Section) => string): LoweredArchetype {
  const names = new Map(procedure.sections.map((section) => [section.label, nameOf(section)]));
  if ([...names].every(([label, name]) => label === name)) return procedure;
  const target = (to: JumpTarget): JumpTarget =>
    to.kind === 'section' ? { ...to, label: names.get(to.label) ?? to.label } : to;
  const renamed = (step: Step): Step => {
    switch (step.kind) {
      case 'jump':
        return { ...step, target: target(step.target) };
      case 'call':
        return { ...step, returnTo: step.returnTo && target(step.returnTo) };
      case 'if':
        return { ...step, then: step.then.map(renamed), else: step.else.map(renamed) };
      case 'either':
        return { ...step, branches: step.branches.map((branch) => branch.map(renamed)) };
      case 'bind':
      case 'choose':
        return { ...step, body: step.body.map(renamed) };
      default:
        return step;
    }
  };
  const sections = procedure.sections.map((section) => ({
    ...section,
    label: nameOf(section),
    written: section.label,
    body: section.body.map(renamed),
  }));
  return { ...procedure, sections };
}
