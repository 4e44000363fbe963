/**
 * `net["Shop"] := m` fails if the network has only "shop". The checker notices that only in a step that its model
 * takes.
 *
 * This warning (MP919) compares each string literal that indexes a set of mailboxes with the ids from which that set is
 * made. If some ids are not literals, such as those of a constant, only an evident misspelling is reported.
 */
import { bindableModelOf, isMailbox } from '../../catalogue/resource-models.ts';
import { closest, relatedAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import type { Core, LoweredAlgorithm, LoweredSpec } from '../lower/index.ts';
import { isOfLibrary } from '../resolve/index.ts';
import { spanText } from '../source/index.ts';
import { stepsWithin } from '../emit/definitions.ts';
import { mappedParameters } from '../emit/system/processes.ts';
import type { MappedParameter } from '../emit/system/processes.ts';

/** The strings of a set. Undefined stands for a part that is no literal, and may have any string. */
type Strings = readonly (string | undefined)[];

const makers: readonly string[] = ['NewMailboxes', 'NewBoundedMailboxes'];

/** Warns of each string literal that indexes a set of mailboxes, but is none of its ids. */
export function unknownMailboxIds(spec: LoweredSpec): readonly Diagnostic[] {
  const { algorithm } = spec;
  if (algorithm === undefined) return [];
  const mapped = mappedParameters(algorithm);
  const steps = stepsWithin(
    algorithm.archetypes.flatMap(({ sections }) => sections.flatMap(({ body }) => body)),
  );
  const warnings = new Map<number, Diagnostic>();
  for (const step of steps) {
    if (step.kind !== 'read' && step.kind !== 'write') continue;
    const [index] = step.indices;
    if (index?.kind !== 'string') continue;
    const sets = mapped
      .filter(({ parameter }) => parameter === step.parameter)
      .map((one) => idsOf(one, algorithm));
    if (sets.length === 0 || !sets.every((set) => set !== undefined)) continue;
    const strings = sets.flatMap((set) => stringsIn(set, spec));
    const ids = [...new Set(strings.filter((id) => id !== undefined))];
    if (ids.includes(index.value)) continue;
    const near = closest(index.value, ids);
    const isCertain = !strings.includes(undefined);
    if (!isCertain && (near === undefined || !isEvidentMisspelling(index.value, near))) continue;
    const hint =
      near === undefined
        ? 'Use an id that exists, or add this one to the mailboxes.'
        : `Did you mean "${near}"?`;
    warnings.set(
      index.span.start,
      warningAt('MP919', index.span, `There is no mailbox "${index.value}".`, {
        hint,
        related: relatedAt(sets[0]?.span, 'the ids of the mailboxes'),
        fix: near !== undefined && spanText(index.span).startsWith('"') ? `"${near}"` : undefined,
      }),
    );
  }
  return [...warnings.values()];
}

/** False if the ids differ only in digits. Numbered ids, such as "node1" and "node2", differ on purpose. */
function isEvidentMisspelling(id: string, near: string): boolean {
  return id.replace(/\d/gu, '') !== near.replace(/\d/gu, '');
}

/** The set from which the mailboxes of a parameter are made. Undefined for any other resource or initial value. */
function idsOf({ mapping, argument }: MappedParameter, { globals }: LoweredAlgorithm): Core | undefined {
  if (!isMailbox(bindableModelOf(mapping)) || mapping.arity !== 1) return undefined;
  const initial = globals.find(({ symbol }) => symbol.name === mapping.variable)?.initial?.value ?? argument;
  if (initial.kind !== 'apply' || initial.operator.kind !== 'operator') return undefined;
  const { name, span } = initial.operator;
  const isMaker = makers.includes(name) && span !== undefined && isOfLibrary(span.source);
  return isMaker ? (initial.args[0] as Core) : undefined;
}

/** @param unfolded The definitions on the way here, since they may be recursive. */
function stringsIn(core: Core, spec: LoweredSpec, unfolded: readonly object[] = []): Strings {
  if (core.kind === 'string') return [core.value];
  if (core.kind === 'integer') return [];
  if (core.kind === 'set') return core.elements.flatMap((element) => stringsIn(element, spec, unfolded));
  if (core.kind === 'primitive' && core.operator === '\\cup')
    return core.args.flatMap((part) => stringsIn(part, spec, unfolded));
  if (core.kind !== 'apply' || core.args.length > 0 || unfolded.includes(core.operator)) return [undefined];
  const definition = spec.operators.find(({ symbol }) => symbol === core.operator)?.definition;
  return definition?.kind === 'operator'
    ? stringsIn(definition.body, spec, [...unfolded, core.operator])
    : [undefined];
}
