/**
 * Follows one kind of value, such as a time, through all archetypes and the definitions that they use. It ignores the order
 * of statements: a variable that gets such a value anywhere holds one everywhere.
 *
 * A set, a sequence or a function *carries* such a value if one of its elements does. The fields of records are told apart by name, so after
 * `m := [until |-> clock, count |-> 1]`, each `x.until` carries a time, and no `x.count` does.
 */
import { coreChildren, definitionUsedBy, isExpression } from '../../../compiler/internals.ts';
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { assignmentsOf, fieldsSetBy } from './assignments.ts';
import type { Assignments, Holder } from './assignments.ts';
import type { CheckedProgram } from './checked-program.ts';

export interface Origin {
  /** The arguments whose reads give such a value. */
  readonly resources?: readonly ProgramParameter[];
  /** Decides for the expressions that create or end such a value. Undefined leaves an expression to the usual rules. */
  readonly decide?: (core: Core, flow: DataFlow) => boolean | undefined;
}

/** The result of these operators consists of parts of their operands. */
const keeping: readonly unknown[] = [
  'Head',
  'Tail',
  'Append',
  'SubSeq',
  'SelectSeq',
  '\\o',
  ':>',
  '@@',
  '\\cup',
  '\\union',
  '\\cap',
  '\\intersect',
  '\\',
  'UNION',
  'Min',
  'Max',
  'Range',
  'Cons',
  'Snoc',
  'Interleave',
  'SymDiff',
];
/** That of these consists only of parts of the first operand. */
const keepingFirst: readonly unknown[] = [
  'Last',
  'Front',
  'Reverse',
  'ToSet',
  'SetToSeq',
  'SortSeq',
  'SetToSortSeq',
  'FlattenSet',
  'FlattenSeq',
  'ChooseUnique',
  'Remove',
  'RemoveAt',
  'RemoveFirst',
  'RemoveFirstMatch',
  'Restrict',
  'RestrictDomain',
  'RestrictValues',
];

export class DataFlow {
  private readonly holders: Set<Holder>;
  private readonly program: CheckedProgram;
  private readonly origin: Origin;
  /** Follows the records that have such a value in a field. It is built at its first use. */
  private records: DataFlow | undefined;
  private readonly assignments: Assignments;

  constructor(program: CheckedProgram, origin: Origin) {
    this.program = program;
    this.origin = origin;
    this.holders = new Set(origin.resources?.map(({ variable }) => variable));
    this.assignments = assignmentsOf(program);
    for (let known = -1; known < this.holders.size;) {
      known = this.holders.size;
      for (const [target, value] of this.assignments.all) if (this.carries(value)) this.holders.add(target);
    }
  }

  carries(core: Core): boolean {
    if (this.program.unfoldings.of(core) !== undefined) return this.holders.has(core);
    const decided = this.origin.decide?.(core, this);
    if (decided !== undefined) return decided;
    switch (core.kind) {
      case 'name':
        return this.holders.has(core.symbol);
      case 'temporary':
        return this.holders.has(core.temporary);
      case 'nestedRead':
        return this.assignments.behind(core.parameter).some((holder) => this.holders.has(holder));
      case 'field':
        return this.holders.has(core.name);
      case 'functionApplication':
        return this.carries(core.function) || this.carriesAsField(core);
      default: {
        const used = definitionUsedBy(core);
        return used === undefined
          ? this.holders.has(core) || partsOfResult(core).some((part) => this.carries(part))
          : this.holders.has(used);
      }
    }
  }

  /** True if some statement may give it such a value. */
  reaches(holder: Holder): boolean {
    return this.holders.has(holder);
  }

  /** True if the value is a record, or has one inside, with a field that carries such a value. */
  carriesInField(core: Core): boolean {
    const { program } = this;
    // A read of an endpoint or a task does not give back the record that was written to it.
    const ofHost = [...program.parametersWith('Endpoint'), ...program.parametersWith('Task')];
    this.records ??= new DataFlow(program, {
      decide: (one, records) => {
        if (
          one.kind === 'nestedRead' &&
          ofHost.some((source) => program.symbolsOf(source).has(one.parameter))
        )
          return false;
        return (
          fieldsSetBy(one).some(([, value]) => this.carries(value) || records.carries(value)) || undefined
        );
      },
    });
    return this.records.carries(core);
  }

  /** `call["id"]` means the same as `call.id`. */
  private carriesAsField({
    function: record,
    args,
    span,
  }: Extract<Core, { kind: 'functionApplication' }>): boolean {
    const [key, ...others] = args;
    if (key?.kind !== 'string' || others.length > 0) return false;
    return this.carries({ kind: 'field', record, name: key.value, span });
  }
}

/** The operands from which an expression takes its result, or the elements of that. */
export function partsOfResult(core: Core): readonly Core[] {
  switch (core.kind) {
    case 'tuple':
    case 'set':
      return core.elements;
    case 'if':
      return [core.then, core.else];
    case 'case':
      return [...core.arms.map(({ value }) => value), ...(core.other === undefined ? [] : [core.other])];
    case 'let':
    case 'function':
    case 'setMap':
      return [core.body];
    case 'choose':
    case 'setFilter':
      return [core.set];
    case 'functionApplication':
      return [core.function];
    case 'except':
      return [
        core.base,
        ...core.updates.flatMap(({ path, value }) => (path.at(-1)?.kind === 'string' ? [] : [value])),
      ];
    default: {
      const operator = operatorOf(core);
      if (operator === ':>') return operandsOf(core).slice(1);
      if (operator === 'InsertAt' || operator === 'ReplaceAt')
        return operandsOf(core).filter((_, position) => position !== 1);
      if (keepingFirst.includes(operator)) return operandsOf(core).slice(0, 1);
      return keeping.includes(operator) ? operandsOf(core) : [];
    }
  }
}

/** The name of a built-in operator or of a definition that the expression applies. */
export function operatorOf(node: CoreArgument): string | undefined {
  if (node.kind === 'primitive') return node.operator;
  return node.kind === 'apply' ? node.operator.name : undefined;
}

export function operandsOf(node: CoreArgument): readonly Core[] {
  return coreChildren(node).filter(isExpression);
}

export function isOrdering(node: CoreArgument): boolean {
  return ['<', '>', '<=', '=<', '>=', '\\leq', '\\geq'].includes(operatorOf(node) ?? '');
}

export function isComparison(node: CoreArgument): boolean {
  return isOrdering(node) || ['=', '/=', '\\in', '\\notin'].includes(operatorOf(node) ?? '');
}
