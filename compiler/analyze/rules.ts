/** The one list of all rules. Each is named after what must hold, and its file opens with the requirement. */
import type { ModuleAnalysis, Rule } from './analysis.ts';
import { annotationsHaveEffect } from './rules/annotations-have-effect.ts';
import { assignmentsAreSingle } from './rules/assignments-are-single.ts';
import { assignmentsChangeVariables } from './rules/assignments-change-variables.ts';
import { boundNamesAreFree } from './rules/bound-names-are-free.ts';
import { callsEndTheirBranches } from './rules/calls-end-their-branches.ts';
import { callsFitProcedures } from './rules/calls-fit-procedures.ts';
import { choicesHaveAlternatives } from './rules/choices-have-alternatives.ts';
import { fairMarksHaveEffect } from './rules/fair-marks-have-effect.ts';
import { fairnessReachesProcedures } from './rules/fairness-reaches-procedures.ts';
import { formulasKeepTheirLevel } from './rules/formulas-keep-their-level.ts';
import { formulasNameOneLocal } from './rules/formulas-name-one-local.ts';
import { gotosHaveTargets } from './rules/gotos-have-targets.ts';
import { initialSetsSuitAll } from './rules/initial-sets-suit-all.ts';
import { instancesFitArchetypes } from './rules/instances-fit-archetypes.ts';
import { labelsAndProcessesAreNoValues } from './rules/labels-and-processes-are-no-values.ts';
import { labelsAreNotReserved } from './rules/labels-are-not-reserved.ts';
import { labelsAreReachable } from './rules/labels-are-reachable.ts';
import { labelsAreUnique } from './rules/labels-are-unique.ts';
import { labelsFollowJumps } from './rules/labels-follow-jumps.ts';
import { labelsInTheirPlace } from './rules/labels-in-their-place.ts';
import { labelsStartBodies } from './rules/labels-start-bodies.ts';
import { labelsStartLoops } from './rules/labels-start-loops.ts';
import { labelsSuitTheTranslator } from './rules/labels-suit-the-translator.ts';
import { localsStayLocal } from './rules/locals-stay-local.ts';
import { mappedReadsAreFree } from './rules/mapped-reads-are-free.ts';
import { mappingBodiesYieldOnce } from './rules/mapping-bodies-yield-once.ts';
import { mappingsApplyToReferences } from './rules/mappings-apply-to-references.ts';
import { namesAreNotReserved } from './rules/names-are-not-reserved.ts';
import { namesAreUsed } from './rules/names-are-used.ts';
import { operatorsHideNoGlobals } from './rules/operators-hide-no-globals.ts';
import { operatorsReadWhatStays } from './rules/operators-read-what-stays.ts';
import { parallelAssignmentsDiffer } from './rules/parallel-assignments-differ.ts';
import { referencesHaveIndices } from './rules/references-have-indices.ts';
import { statementsInTheirPlace } from './rules/statements-in-their-place.ts';

/** The rules for every module, with or without an algorithm. */
export const moduleRules: readonly Rule<ModuleAnalysis>[] = [formulasKeepTheirLevel];

/**
 * The rules for algorithms. They are independent, so the order matters only for diagnostics at the same position. It
 * puts structure first, then statements, then the way bodies are connected, and warnings last.
 */
export const rules: readonly Rule[] = [
  labelsStartBodies,
  labelsStartLoops,
  labelsFollowJumps,
  labelsInTheirPlace,
  labelsAreUnique,
  labelsAreNotReserved,
  gotosHaveTargets,
  statementsInTheirPlace,
  namesAreNotReserved,
  assignmentsChangeVariables,
  parallelAssignmentsDiffer,
  assignmentsAreSingle,
  referencesHaveIndices,
  callsFitProcedures,
  instancesFitArchetypes,
  mappingsApplyToReferences,
  mappingBodiesYieldOnce,
  mappedReadsAreFree,
  operatorsHideNoGlobals,
  boundNamesAreFree,
  initialSetsSuitAll,
  labelsSuitTheTranslator,
  callsEndTheirBranches,
  labelsAreReachable,
  choicesHaveAlternatives,
  fairMarksHaveEffect,
  annotationsHaveEffect,
  fairnessReachesProcedures,
  localsStayLocal,
  operatorsReadWhatStays,
  formulasNameOneLocal,
  labelsAndProcessesAreNoValues,
  namesAreUsed,
];
