/**
 * Each read of a mailbox takes another message. A variable's syntax hides that, so this step looks at the type of one
 * message and the sender of the next:
 *
 *     if (net[self].type = "a") x := net[self].from;
 *
 * This warning (MP920) follows each path of a section, and finds two reads of the same element of a consuming resource.
 * Reading twice may be intended, so it warns only if the uses suggest that one value was meant (`seemsOneValue`).
 */
import { hasBehaviour } from '../../catalogue/resource-behaviours.ts';
import { relatedAt, warningAt } from '../diagnostics/index.ts';
import type { Diagnostic } from '../diagnostics/index.ts';
import { anyCore, coreNodes, definitionChildren, endsPath, findInCore } from '../lower/index.ts';
import type {
  CoreArgument,
  LoweredAlgorithm,
  LoweredMappingMacro,
  LoweredSpec,
  ReadStep,
  Step,
} from '../lower/index.ts';
import { isOfLibrary } from '../resolve/index.ts';
import { spanText } from '../source/index.ts';
import { stepExpressions, stepsWithin } from '../emit/definitions.ts';
import { withPassedOn } from '../emit/program/called-procedures.ts';
import { shortText } from '../emit/text/spans.ts';
import { reachableOperators } from '../emit/reachable-operators.ts';
import { standardName } from '../emit/types/value-types.ts';
import { archetypeOf } from '../emit/system/processes.ts';

const removals: readonly string[] = ['Tail', 'SubSeq', 'Front', 'RemoveAt', '\\', '(-)', 'BagRemove'];

interface Read {
  readonly step: ReadStep;
  /** The step that uses the value, and the text that selects a part of it, such as `.type`. */
  readonly user: Step | undefined;
  readonly selection: string | undefined;
}

/** Warns of a step that reads a consuming resource twice, and seems to expect one value. */
export function repeatedReads(spec: LoweredSpec): readonly Diagnostic[] {
  const { algorithm } = spec;
  if (algorithm === undefined) return [];
  const macros = consumingParameters(spec, algorithm);
  const found: Diagnostic[] = [];
  /** Returns the reads on the paths that go on after the steps. */
  const visit = (steps: readonly Step[], before: readonly Read[]): readonly Read[] => {
    let reads = before;
    steps.forEach((step, at) => {
      if (step.kind === 'read' && macros.has(step.parameter)) {
        const read = readOf(step, steps.slice(at + 1));
        const first = reads.find((one) => isSameElement(one.step, step) && seemsOneValue(one, read));
        if (first === undefined) reads = [...reads, read];
        else found.push(warning(first.step, step, macros.get(step.parameter)));
      } else if (step.kind === 'write') reads = reads.filter((one) => !isSameElement(one.step, step));
      else if (step.kind === 'set') reads = reads.filter((one) => !partsOf(one.step).includes(step.target));
      else if (step.kind === 'bind' || step.kind === 'choose') reads = visit(step.body, reads);
      else if (step.kind === 'if' || step.kind === 'either') {
        const branches = step.kind === 'if' ? [step.then, step.else] : step.branches;
        reads = [...new Set(branches.flatMap((branch) => visit(branch, reads)))];
      }
    });
    return reads.length > 0 && endsPath(steps) ? [] : reads;
  };
  for (const { params, sections } of [...algorithm.archetypes, ...algorithm.procedures])
    if (params.some((parameter) => macros.has(parameter))) for (const { body } of sections) visit(body, []);
  return found;
}

function warning(first: ReadStep, { access }: ReadStep, macro: string | undefined): Diagnostic {
  const text = shortText(access);
  return warningAt(
    'MP920',
    access,
    `This step reads ${text} twice, and each read takes another value from ${macro}.`,
    {
      related:
        first.access.start === access.start
          ? relatedAt(first.span, 'the macro first reads it here')
          : relatedAt(first.access, 'the first read'),
      hint: `Read it once: \`with (value = ${text}) { ... }\`.`,
    },
  );
}

/** Finds out how the value of a read is used, by the first of the `later` steps that mentions it. */
function readOf(step: ReadStep, later: readonly Step[]): Read {
  const isValue = (node: CoreArgument): boolean =>
    node.kind === 'temporary' && node.temporary === step.temporary;
  const isPart = (node: CoreArgument): boolean => {
    const whole =
      node.kind === 'field' ? node.record : node.kind === 'functionApplication' ? node.function : undefined;
    return whole !== undefined && (isValue(whole) || isPart(whole));
  };
  const user = later.find((one) => stepExpressions(one).some((core) => anyCore(core, isValue)));
  const selections = (user === undefined ? [] : stepExpressions(user)).flatMap(
    (core) => findInCore(core, (node) => (isPart(node) ? spanText(node.span) : undefined)) ?? [],
  );
  return { step, user, selection: selections[0] };
}

/**
 * True if the uses of two reads suggest one value: they select different parts, or only the first is a test.
 * `a := in; b := in` and `await in = 1; await in = 2` treat both values alike, so they mean two.
 */
function seemsOneValue(first: Read, second: Read): boolean {
  const isTest = ({ user }: Read): boolean => user !== undefined && 'condition' in user;
  if (first.selection !== second.selection) return true;
  if (first.user?.kind === 'if') return stepsWithin([first.user]).includes(second.user as Step);
  return isTest(first) && !isTest(second);
}

type Access = Pick<ReadStep, 'parameter' | 'indices'>;

/** The parameter and the parts of the indices. Two accesses with equal parts reach the same element. */
function partsOf({ parameter, indices }: Access): readonly unknown[] {
  const parts = coreNodes(indices).map((node) =>
    node.kind === 'name'
      ? node.symbol
      : node.kind === 'temporary'
        ? node.temporary
        : spanText(node.span).replace(/\s/g, ''),
  );
  return [parameter, ...parts];
}

function isSameElement(one: Access, other: Access): boolean {
  if (one.parameter !== other.parameter) return false;
  const a = partsOf(one);
  const b = partsOf(other);
  return a.length === b.length && a.every((part, at) => part === b[at]);
}

/** The parameters whose reads take a value away, and so may have to wait for one. */
export function consumingParameters(
  spec: LoweredSpec,
  algorithm: LoweredAlgorithm,
): ReadonlyMap<unknown, string> {
  return parametersVia(algorithm, (macro) => consumes(macro, spec));
}

/** The name of the macro of each parameter that has such a macro, also in the procedures that it is passed to. */
export function parametersVia(
  algorithm: LoweredAlgorithm,
  isWanted: (macro: LoweredMappingMacro) => boolean,
): ReadonlyMap<unknown, string> {
  const { mappingMacros, instances, archetypes, procedures } = algorithm;
  const names = mappingMacros.filter(isWanted).map(({ name }) => name);
  const found = new Map<unknown, string>();
  for (const instance of instances)
    instance.mappings.forEach((macro = '', at) => {
      if (names.includes(macro)) found.set(archetypeOf(instance, algorithm).params[at], macro);
    });
  if (procedures.length === 0) return found;
  for (const [parameter, macro] of [...found])
    for (const symbol of withPassedOn([parameter as object], [...archetypes, ...procedures]))
      found.set(symbol, macro);
  return found;
}

/** A macro of the user's counts if its read removes something from the variable. */
function consumes({ name, span, read }: LoweredMappingMacro, { operators }: LoweredSpec): boolean {
  if (isOfLibrary(span.source)) return hasBehaviour(name, 'consumes') || name === 'Nested';
  const values = stepsWithin(read).flatMap((step) => (step.kind === 'setMapped' ? [step.value] : []));
  const used = reachableOperators(values, operators).flatMap(({ definition }) =>
    definitionChildren(definition),
  );
  return coreNodes([...values, ...used]).some((node) =>
    removals.includes(
      node.kind === 'primitive' ? node.operator : node.kind === 'apply' ? standardName(node) : '',
    ),
  );
}
