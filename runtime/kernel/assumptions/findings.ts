/**
 * The rules that compare constants with ASSUMEs, and resources with their models.
 *
 * A node applies them when a context starts. A log names the models of its resources, so validation applies the same
 * rules later, to the spec as it is today. The rules therefore take descriptions, and no live context or resource.
 *
 * A finding is `broken` only if the assumption is certainly false. Any doubt makes it `unchecked`.
 */
import { modelTraits } from '../../../catalogue/resource-models.ts';
import type { Assumption, Mapping } from '../../../catalogue/resource-models.ts';
import { abbreviate } from '../../tla/errors.ts';
import {
  applyFunction,
  asSet,
  domain,
  fieldOf,
  TlaAssertionError,
  TlaEvaluationError,
} from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { AssumptionError, reasonOf } from '../errors.ts';
import { unlessFailing } from './declarations.ts';

/** An assumption of the check that is not known to hold. */
export interface Finding {
  readonly status: 'broken' | 'unchecked' | 'waived';
  readonly place: string;
  /** `the assumption N > 0`, `AShop.net via TcpMailbox` */
  readonly subject: string;
  /** The cause, as a clause. */
  readonly reason: string;
  /** The entry of `waive` that would waive it. */
  readonly key: string;
}

/** A bound resource, or an element of a bound map. */
export interface ResourceDescription {
  /** The name of its class. */
  readonly kind: string;
  readonly models?: readonly string[] | undefined;
  /** The name of a replicated variable, and the ids of its replicas as a set in TLA+. */
  readonly replicas?: readonly string[] | undefined;
}

const mappingOf = 'the mapping of ';

/** An AssumptionError that keeps its finding, so that a host whose users waive in another way can word it anew. */
export class FindingError extends AssumptionError {
  readonly finding: Finding;

  constructor(finding: Finding) {
    super(finding.status === 'broken' ? 'ASSUMPTION_BROKEN' : 'ASSUMPTION_UNCHECKED', findingText(finding));
    this.finding = finding;
  }
}

/** @param waiver Completes "To accept the risk, ...". */
export function findingText(
  { status, place, subject, reason, key }: Finding,
  waiver = `pass waive: [${JSON.stringify(key)}]`,
): string {
  if (status === 'waived') return `Waived: ${subject} (${place}).`;
  if (status === 'unchecked') return `Unchecked: ${subject} (${place}), because ${reason}.`;
  const remedy = `Correct the program, or change the spec and check it again. To accept the risk, ${waiver}.`;
  return `${place}: the program breaks ${subject}: ${reason}. ${remedy}`;
}

const mostNamedTogether = 5;

/** The notes of a verdict. Bindings that are unchecked for one reason share a note. */
export function findingNotes(findings: readonly Finding[]): readonly string[] {
  const groups = new Map<string, Finding[]>();
  for (const finding of new Map(findings.map((one) => [findingText(one), one])).values()) {
    const isGrouped = finding.status === 'unchecked' && finding.subject.startsWith(mappingOf);
    const key = isGrouped ? finding.reason : findingText(finding);
    groups.set(key, [...(groups.get(key) ?? []), finding]);
  }
  return Array.from(groups, ([reason, group]) => {
    if (group.length === 1) return findingText(group[0] as Finding);
    const named = group
      .slice(0, mostNamedTogether)
      .map(({ subject, place }) => `${subject.slice(mappingOf.length)} (${place})`);
    const rest = group.length > named.length ? ` and ${group.length - named.length} more` : '';
    return `Unchecked: the mappings of ${named.join(', ')}${rest}, because ${reason}.`;
  });
}

/** True if `key` waives the assumption. A host gives the name of an ASSUME, or quotes a conjunct with any spacing. */
export function waives(key: string, { name, text }: Assumption): boolean {
  return key === name || key.replace(/\s/g, '') === text.replace(/\s/g, '');
}

export function assumptionFinding(
  { place, name, text }: Assumption,
  status: Finding['status'],
  reason = '',
): Finding {
  return {
    status,
    place,
    subject: `the assumption ${name === undefined ? '' : `${name}, `}${text}`,
    reason,
    key: text,
  };
}

/** Undefined if it holds. `valueOf` gives the value of a constant, for the message. */
export function judgeAssumption(
  assumption: Assumption,
  evaluate: () => Value | undefined,
  valueOf: (constant: string) => Value | undefined,
): Finding | undefined {
  const { obstacle, isMembership, constants } = assumption;
  if (obstacle !== undefined) return assumptionFinding(assumption, 'unchecked', obstacle);
  try {
    if (evaluate() === true) return undefined;
  } catch (error) {
    // TLA+ cannot evaluate `"a" \in Nat`, but a constant of the wrong kind certainly breaks such an assumption.
    const isOfOtherKind =
      isMembership === true && error instanceof TlaEvaluationError && wrongKinds.includes(error.code);
    if (!isOfOtherKind && !(error instanceof TlaAssertionError))
      return assumptionFinding(
        assumption,
        'unchecked',
        `it cannot be evaluated: ${reasonOf(error).split('\n')[0]}`,
      );
  }
  const values = constants.map((name) => {
    const value = valueOf(name);
    return value === undefined ? `the given ${name}` : `${name} = ${abbreviate(value)}`;
  });
  return assumptionFinding(assumption, 'broken', `it is false with ${values.join(', ')}`);
}

const wrongKinds: readonly string[] = [
  'incomparable',
  'not-a-set',
  'not-an-integer',
  'not-a-string',
  'not-a-function',
];

/**
 * The macro Crdt stands for several models, which are named after their initial states. This maps the field `type` of
 * such a state to its model.
 */
const crdtTypes = new Map<Value, string>([
  ['counter', 'NewGrowOnlyCounter'],
  ['add wins', 'NewAddWinsSet'],
  ['last writer wins', 'NewLastWriterWinsSet'],
]);

/** The models that built-in resources report. */
const builtIn = new Set([
  ...Object.keys(modelTraits),
  'Statements',
  'Nested',
  'DurableCrdt',
  ...crdtTypes.values(),
]);

export function bindingFinding(
  parameter: string,
  { place, macro }: Mapping,
  status: Finding['status'],
  reason = '',
): Finding {
  const subject = macro === undefined ? `${parameter} as a plain variable` : `${parameter} via ${macro}`;
  return {
    status,
    place,
    subject: mappingOf + subject,
    reason,
    key: parameter.slice(parameter.indexOf('.') + 1),
  };
}

/**
 * Undefined if the resource does nothing that its model excludes.
 * @param parameter Such as `AShop.net`.
 * @param initial Computes the initial value of the variable, if it can.
 */
export function judgeBinding(
  parameter: string,
  mapping: Mapping,
  { kind, models }: ResourceDescription,
  initial: () => Value | undefined,
): Finding | undefined {
  const { macro, isOwnMacro, uses, arity = 0 } = mapping;
  const unchecked = (reason: string): Finding => bindingFinding(parameter, mapping, 'unchecked', reason);
  const lacks = (model: string): Finding => {
    const others = models?.length ? `only ${models.join(', ')}` : 'no model with its options';
    return bindingFinding(
      parameter,
      mapping,
      'broken',
      `its resource (${kind}) is weaker than ${model}. It satisfies ${others}`,
    );
  };
  const silent = 'the resource does not say whether it satisfies that model';
  const model = macro ?? 'SharedVariable';
  if (model === 'Placeholder' && isOwnMacro !== true) return undefined;
  if (models === undefined) return unchecked(silent);
  if (uses === '' && models.includes('Placeholder')) return undefined;
  if (isOwnMacro === true) {
    // A built-in resource knows nothing of a user's macro, even one of the same name.
    if (models.every((name) => builtIn.has(name))) return unchecked(silent);
    return models.includes(model) ? undefined : lacks(model);
  }
  if (!models.includes(model)) {
    // Specs often leave an input or an output without a macro. Only the values of a run can refute that.
    const isOneWay =
      model === 'SharedVariable' && models.includes(uses === 'w' ? 'Dummy' : uses === 'r' ? 'Immutable' : '');
    return macro === undefined || isOneWay || (model === 'Dummy' && uses === 'w')
      ? unchecked('the resource is no variable')
      : lacks(model);
  }
  if (model === 'Replicated' && !models.includes('Persistent'))
    return unchecked('the replica has no disk, so a majority must never restart together');
  if (model !== 'Crdt') return undefined;
  const needed = unlessFailing(() => crdtModels(initial() as Value, arity));
  if (needed === undefined) return unchecked('its initial value is unknown');
  const missing = needed.find((name) => !models.includes(name));
  if (missing === undefined) return undefined;
  const hasType = [...crdtTypes.values()].some((name) => models.includes(name));
  return hasType || missing === 'DurableCrdt' ? lacks(missing) : unchecked('the CRDT has a type of its own');
}

/** The models that all elements of a CRDT variable need. `arity` is the number of indices down to an element. */
function crdtModels(state: Value, arity: number): readonly string[] {
  if (arity === 0)
    return [
      ...(fieldOf(state, 'durable') === true ? ['DurableCrdt'] : []),
      crdtTypes.get(fieldOf(state, 'type')) ?? 'Crdt',
    ];
  return [...asSet(domain(state))]
    .map((index) => crdtModels(applyFunction(state, index), arity - 1))
    .reduce((common, own) => common.filter((name) => own.includes(name)));
}
