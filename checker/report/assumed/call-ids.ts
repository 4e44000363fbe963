/**
 * In the model, the ids of calls are 1, 2, 3 and so on. Real ones are large and have gaps, so code may only store them and
 * compare them with each other. For example, `waiting := (call.id :> call.request) @@ waiting` builds a sequence in the model,
 * but `Len(waiting)` fails at the first real call.
 */
import { coreChildren, coreNodes, isExpression, stepExpressions } from '../../../compiler/internals.ts';
import type { Core, CoreArgument, Span } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { accessesOf, allStepsOf, placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { holderIn, holdersAmong } from './data-flow.ts';

const arithmetic: readonly unknown[] = ['+', '-', '*', '..', '%', '\\div'];
const comparisons: readonly unknown[] = ['=', '/=', '<', '>', '<=', '>=', '\\leq', '\\geq', '=<'];
const ofSequences: readonly unknown[] = ['Len', 'Head', 'Tail', 'Append', 'SubSeq', 'SelectSeq', '\\o'];

export function callIdNotes(program: CheckedProgram): readonly Note[] {
  const texts = new Set<string>();
  for (const endpoint of program.parametersWith('Endpoint')) {
    const use = new IdUses(program, endpoint).firstAsNumber();
    if (use === undefined) continue;
    texts.add(
      `Assumed: the calls of ${endpoint.name} have the ids 1, 2, 3 and so on (${placeTextOf(use)}). Real ids are large and have gaps. Count the calls in a variable of your own, and use Cardinality(DOMAIN f) for a function on ids`,
    );
  }
  return [...texts].map((text) => note('call-id', text));
}

class IdUses {
  private readonly program: CheckedProgram;
  private readonly nodes: readonly CoreArgument[];
  /** The names that hold a call or a collection of calls, an id, and a function whose keys are ids. */
  private readonly calls: ReadonlySet<object>;
  private readonly ids: ReadonlySet<object>;
  private readonly keyed: ReadonlySet<object>;

  constructor(program: CheckedProgram, endpoint: ProgramParameter) {
    const { declaration } = endpoint;
    const steps = program.bodiesOf(declaration).flatMap(allStepsOf);
    const sources = steps
      .flatMap(accessesOf)
      .filter((access) => program.targetsOf(access, declaration).includes(endpoint))
      .map(({ symbol }) => symbol);
    this.program = program;
    this.nodes = coreNodes(steps.flatMap(stepExpressions));
    this.calls = holdersAmong(program, steps, sources, hasCall);
    this.ids = holdersAmong(program, steps, [], (core, ids) => this.isId(core, ids));
    this.keyed = holdersAmong(program, steps, [], (core, keyed) => this.isKeyed(core, keyed));
  }

  firstAsNumber(): Span | undefined {
    const sequences = new Set(
      this.nodes
        .flatMap((node) => (ofSequences.includes(operatorOf(node)) ? coreChildren(node).slice(0, 1) : []))
        .map(holderIn),
    );
    return this.nodes.find((node) => {
      const operator = operatorOf(node);
      const operands = coreChildren(node).filter(isExpression);
      const hasId = operands.some((operand) => this.isId(operand));
      const [first] = operands;
      if (arithmetic.includes(operator)) return hasId;
      if (comparisons.includes(operator)) return hasId && operands.some((one) => this.isPositive(one));
      if (ofSequences.includes(operator)) return first !== undefined && this.isKeyed(first);
      const whole = node.kind === 'functionApplication' ? holderIn(node.function) : undefined;
      return hasId && whole !== undefined && sequences.has(whole);
    })?.span;
  }

  /** 0 and negative numbers often stand for "no call", and no real id equals them. */
  private isPositive(core: Core): boolean {
    const value = constantOf(this.program.model.spec, core);
    return typeof value === 'number' && value > 0;
  }

  private isId(core: Core, ids = this.ids): boolean {
    if (core.kind === 'field') return core.name === 'id' && hasCall(core.record, this.calls);
    return ids.has(holderIn(core) ?? core);
  }

  /** `id :> value`, and functions that are joined from it. */
  private isKeyed(core: Core, keyed = this.keyed): boolean {
    const operands = coreChildren(core).filter(isExpression);
    if (operatorOf(core) === ':>') return this.isId(operands[0] as Core);
    if (operatorOf(core) === '@@') return operands.some((operand) => this.isKeyed(operand, keyed));
    return keyed.has(holderIn(core) ?? core);
  }
}

/** A field of a call is no call. In particular, a request may have an `id` of its own. */
function hasCall(core: CoreArgument, calls: ReadonlySet<object>): boolean {
  if (core.kind === 'field') return false;
  return calls.has(holderIn(core) ?? core) || coreChildren(core).some((child) => hasCall(child, calls));
}

function operatorOf(node: CoreArgument): string | undefined {
  if (node.kind === 'primitive') return node.operator;
  return node.kind === 'apply' ? node.operator.name : undefined;
}
