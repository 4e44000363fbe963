/** Finds the labels, branches and actions that a search never ran. */
import type {
  Branch,
  LoweredArchetype,
  Section,
  Span,
  Step,
  Transition,
} from '../../../compiler/internals.ts';
import { branchesOf, levelOf, spanText } from '../../../compiler/internals.ts';
import { callersOf, callsOf, hasBranch } from '../../model/branches.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import { NOBODY } from '../../model/index.ts';
import { isOfResources } from '../../model/plan/built-in.ts';
import type { TransitionTree } from '../../model/plan/transitions.ts';
import { placeOf, placeText } from '../../trace/index.ts';

export interface Gap {
  readonly kind: 'label' | 'branch' | 'action';
  readonly label: string;
  readonly text: string;
  readonly span: Span;
  /** True if it matters only when a bound has cut it off: it has no code, must not run, or ran elsewhere. */
  readonly needsBound: boolean;
  /** It runs if one of the steps takes the branch with that bit. */
  readonly marks: readonly { readonly steps: readonly number[]; readonly bit: number }[];
}

/** A piece of the spec's text in one process declaration, one call of its procedure and one use of its macro. */
interface Occurrence extends Gap {
  /** The same for all occurrences of the text. */
  readonly key: string;
  readonly context: string;
  readonly hasRun: boolean;
  /** True if the code around it has run. */
  readonly isEntered: boolean;
}

/** `ran` has the branches of each step. The processes of a declaration count as one, since a symmetry may swap them. */
export function gapsOf(model: ExecutableModel, ran: readonly bigint[]): readonly Gap[] {
  const all = [...ofAlgorithm(model, ran), ...ofActions(model, ran)];
  return [...Map.groupBy(all, ({ key }) => key).values()].flatMap((same): readonly Gap[] => {
    const entered = same.filter(({ hasRun, isEntered }) => isEntered && !hasRun);
    if (same.some(({ hasRun }) => hasRun))
      return entered.map((each) => ({ ...each, text: `${each.text} ${each.context}`, needsBound: true }));
    const first = entered[0] ?? same.find(({ kind }) => kind !== 'branch');
    return first === undefined ? [] : [{ ...first, marks: same.flatMap(({ marks }) => marks) }];
  });
}

function ofAlgorithm(model: ExecutableModel, ran: readonly bigint[]): readonly Occurrence[] {
  const { layout, population } = model.parts;
  return layout.declarations.flatMap(({ name, body: own, instance }, number) => {
    const processes = population.places.flatMap(({ declaration }, process) =>
      declaration === number ? [process] : [],
    );
    return [own, ...layout.procedures].flatMap((body) => {
      const owner = body === own && instance === undefined ? name : body.name;
      const calls = [...callersOf(body, layout).values()].map(
        (span) => `in the call at ${placeText(placeOf(span))}`,
      );
      // The user cannot open a built-in procedure, so its calls stand for it.
      const sites = isOfResources(body.span) ? [...callsOf(body, layout).values()] : [];
      return (calls.length === 0 ? [`in process ${name}`] : calls).flatMap((context, caller) => {
        const site = sites[caller];
        let isCalled: boolean | undefined;
        return body.sections.flatMap((section) => {
          const steps = processes.flatMap(
            (process) => model.engine.stepping.stepAt(process, section.label) ?? [],
          );
          const taken = steps.reduce((union, step) => union | (ran[step] as bigint), 0n);
          const pieces = piecesOf(section, body, owner);
          const first = caller * pieces.length;
          const isBodyEntered = (isCalled ??= body === own || hasBranch(taken, first));
          return pieces.map(({ parent, ...piece }, branch): Occurrence => ({
            ...piece,
            context,
            ...(site && { span: site, text: `${piece.text} in the call`, context: `of process ${name}` }),
            marks: [{ steps, bit: first + branch }],
            hasRun: hasBranch(taken, first + branch),
            isEntered: parent === undefined ? isBodyEntered : hasBranch(taken, first + parent),
          }));
        });
      });
    });
  });
}

type Piece = Omit<Gap, 'marks'> & { readonly key: string; readonly parent?: number };

/** The label and then its branches, in the order of their bits. */
function piecesOf(section: Section, body: LoweredArchetype, owner: string): readonly Piece[] {
  const label = section.written ?? section.label;
  const text = `${owner}.${label}`;
  return [
    { kind: 'label', label, text, key: text, span: section.span, needsBound: onlyFails(section.body, body) },
    ...branchesOf(section).all.map((branch): Piece => {
      const { statement, position, opening, steps, parent } = branch;
      return {
        kind: 'branch',
        label,
        text: `${nameOf(branch)} in ${text}`,
        key: keyOf(String(position), statement.span),
        span: opening ?? statement.span,
        needsBound: opening === undefined || onlyFails(steps, body),
        parent,
      };
    }),
  ];
}

function nameOf({ statement, position }: Branch): string {
  if (statement.kind === 'either') return `branch ${position + 1} of the either`;
  if (spanText(statement.span).startsWith('while'))
    return `the ${position === 0 ? 'body' : 'exit'} of the loop`;
  return `the ${position === 0 ? 'then' : 'else'} branch`;
}

/** True for code that goes straight to `assert FALSE`. With `body`, that may be at the next label. */
function onlyFails(steps: readonly Step[], body?: LoweredArchetype): boolean {
  const step = steps.find(({ kind }) => !['print', 'set', 'evaluate'].includes(kind));
  if (step?.kind === 'assert') return step.condition.kind === 'boolean' && !step.condition.value;
  if (step?.kind !== 'jump') return false;
  const { target } = step;
  if (target.kind !== 'section') return target.kind === 'fellOff';
  return onlyFails(body?.sections.find(({ label }) => label === target.label)?.body ?? []);
}

/** An action under `\E` over an empty set has no step, so the plan names them. */
function ofActions({ steps: all, parts }: ExecutableModel, ran: readonly bigint[]): readonly Occurrence[] {
  const { transitions, actions } = parts.plan.specification;
  const isSwitchedOff = (index: number): boolean =>
    parts.spec.levels.of((parts.transitions[index] as Transition).core) === levelOf.constant;
  const free = [...all.entries()].filter(([, { process }]) => process === NOBODY);
  const byAction = Map.groupBy(free, ([, { label, span }]) => keyOf(label, span));
  const within = (tree: TransitionTree): readonly Occurrence[] => {
    if ('within' in tree) return tree.within.flatMap(within);
    const { name, span } = tree;
    const key = keyOf(name, span);
    const steps = (byAction.get(key) ?? []).map(([step]) => step);
    const gap: Gap = {
      kind: 'action',
      label: name,
      text: name,
      span,
      needsBound: false,
      marks: [{ steps, bit: 0 }],
    };
    return [{ ...gap, key, context: '', hasRun: steps.some((step) => ran[step] !== 0n), isEntered: true }];
  };
  return [
    ...transitions,
    ...actions.filter(({ hasSteps, index }) => !hasSteps && !isSwitchedOff(index)),
  ].flatMap(within);
}

function keyOf(name: string, { source, start }: Span): string {
  return `${name} ${source.name} ${start}`;
}
