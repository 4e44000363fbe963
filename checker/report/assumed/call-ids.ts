/**
 * In the model, the ids of calls are 1, 2, 3 and so on. Real ones are large and have gaps, so code may only store them and
 * compare them with each other. For example, `waiting := (call.id :> call.request) @@ waiting` builds a sequence in the model,
 * but `Len(waiting)` fails at the first real call.
 *
 * Real ids grow only within one life of one endpoint, because each start draws the first id at random.
 */
import type { Core, CoreArgument } from '../../../compiler/internals.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { bodyUsedBy, constantOf } from '../../model/plan/time-uses.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { placeTextOf } from './checked-program.ts';
import { fieldsSetBy } from './assignments.ts';
import { builtInCallsOf } from './built-in-calls.ts';
import type { CheckedProgram } from './checked-program.ts';
import { DataFlow, isComparison, isOrdering, operandsOf, operatorOf } from './data-flow.ts';

const arithmetic: readonly unknown[] = ['+', '-', '*', '^', '..', '%', '\\div'];
const ofSequences: readonly unknown[] = ['Len', 'Head', 'Tail', 'Append', 'SubSeq', 'SelectSeq', '\\o'];

export function callIdNotes(program: CheckedProgram): readonly Note[] {
  const endpoints = program.parametersWith('Endpoint');
  if (endpoints.length === 0) return [];
  const uses = new IdUses(program, endpoints);
  // A formula such as `current \in 0..MaxCalls` only describes the model, unless callers see the ids in their replies.
  const repliesWithId = program.expressions.some((node) => uses.isReplyWithId(node));
  const isClaimOnIds = (node: CoreArgument): boolean =>
    repliesWithId ? uses.takesIdAsNumber(node) && !boundsKeys(node, program) : comparesReplyWithId(node);
  const use =
    program.expressions.find((node) => uses.takesIdAsNumber(node)) ?? program.formulas.find(isClaimOnIds);
  if (use === undefined) return orderNotes(program, endpoints, uses, repliesWithId);
  const text = `Assumed: calls have the ids 1, 2, 3 and so on (${placeTextOf(use.span)}). Real ids are large and have gaps. Count the calls in a variable of your own, and use Cardinality(DOMAIN f) for a function on ids`;
  return [note('call-id', text)];
}

/** True if a step compares an id with a value that is none, as in `call.id <= limit`. A real id may then give another result. */
export function comparesIdsWithOthers(program: CheckedProgram): boolean {
  const uses = new IdUses(program, program.parametersWith('Endpoint'));
  return program.expressions.some((node) => uses.comparesIdWithOther(node));
}

function orderNotes(
  program: CheckedProgram,
  endpoints: readonly ProgramParameter[],
  uses: IdUses,
  repliesWithId: boolean,
): readonly Note[] {
  const { crashes, lowered } = program.model;
  const mayRestart = crashes !== undefined || (lowered.settings?.durable.length ?? 0) > 0;
  const servers = endpoints.flatMap(({ declaration }) => program.processesOf(declaration));
  const hasSeveralSeries = mayRestart || endpoints.some((one) => program.usersOf(one).length > 1);
  const inSteps = mayRestart || (servers.length > 1 && uses.leaveTheirProcess()) ? program.expressions : [];
  const inFormulas = hasSeveralSeries && repliesWithId ? program.formulas : [];
  const ordering = [...inSteps, ...inFormulas].find((node) => uses.ordersIds(node));
  if (ordering !== undefined) return [note('call-id', orderText(ordering))];
  // One variable may hold the calls of two endpoints in turn, so the ids need not really meet.
  const mixing = orderingOfTwoEndpoints(program, endpoints, uses);
  if (mixing !== undefined) return [note(program.hasSettings ? 'call-id' : 'host', orderText(mixing))];
  // CHOOSE takes the smallest id. Most specs would do with any other, so that is no doubt.
  const choice = inSteps.find((node) => uses.choosesId(node));
  return choice === undefined ? [] : [note('scope', orderText(choice))];
}

function orderText({ span }: CoreArgument): string {
  return `Assumed: a later call has a larger id (${placeTextOf(span)}). Each real endpoint starts at a random id, also after a restart. Count the calls in a variable of your own`;
}

/** A step's test of which id is larger, if the ids may come from different endpoints of one process. */
function orderingOfTwoEndpoints(
  program: CheckedProgram,
  endpoints: readonly ProgramParameter[],
  uses: IdUses,
): CoreArgument | undefined {
  const orderings = program.expressions.filter((node) => uses.ordersIds(node));
  if (orderings.length === 0) return undefined;
  for (const together of Map.groupBy(endpoints, ({ declaration }) => declaration).values()) {
    if (together.length < 2) continue;
    const usesOfEach = together.map((endpoint) => new IdUses(program, [endpoint]));
    const mixing = orderings.find((node) => usesOfEach.filter((one) => one.hasIdAsOperand(node)).length > 1);
    if (mixing !== undefined) return mixing;
  }
  return undefined;
}

class IdUses {
  private readonly program: CheckedProgram;
  private readonly endpoints: readonly ProgramParameter[];
  private readonly calls: DataFlow;
  private readonly ids: DataFlow;
  /** The ids that count as an index. Without settings, the field `id` of a record that may hold `self` is none. */
  private readonly indices: DataFlow;
  /** The results of arithmetic, such as a counter. */
  private readonly counts: DataFlow;

  constructor(program: CheckedProgram, endpoints: readonly ProgramParameter[]) {
    const calls = new DataFlow(program, { resources: endpoints });
    this.program = program;
    this.endpoints = endpoints;
    this.calls = calls;
    // The spec may copy an id into a record of its own, as in `[id |-> call.id, value |-> 1]`.
    const ofCalls = idsIn(program, calls);
    const hasId = (core: Core): boolean =>
      fieldsSetBy(core).some(([name, value]) => name === 'id' && ofCalls.carries(value));
    const withIds = new DataFlow(program, {
      resources: endpoints,
      decide: (core) => hasId(core) || undefined,
    });
    this.ids = idsIn(program, withIds);
    // One mailbox may carry both calls and `[id |-> self]`. Then `up[m.id]` may be right, and released checks must still pass.
    this.indices = program.hasSettings ? this.ids : idsIn(program, withIds, recordsWithSelf(program));
    this.counts = new DataFlow(program, {
      decide: (core) => (core.kind === 'field' ? false : arithmetic.includes(operatorOf(core)) || undefined),
    });
  }

  isReplyWithId(node: CoreArgument): boolean {
    const reply =
      node.kind === 'record' ? node.fields.find(({ name }) => name === 'reply')?.value : undefined;
    return reply !== undefined && (this.ids.carries(reply) || this.ids.carriesInField(reply));
  }

  /** True if a step writes an id, or a whole call, to something other than an endpoint. */
  leaveTheirProcess(): boolean {
    const answering = new Set(this.endpoints.flatMap((one) => [...this.program.symbolsOf(one)]));
    const written = this.program.steps.flatMap((step) =>
      step.kind === 'write' && !answering.has(step.parameter) ? [step.value] : [],
    );
    return written.some((value) =>
      [this.ids, this.calls].some((flow) => flow.carries(value) || flow.carriesInField(value)),
    );
  }

  ordersIds(node: CoreArgument): boolean {
    const isExtreme = ['Min', 'Max'].includes(operatorOf(node) ?? '');
    return (isOrdering(node) || isExtreme) && operandsOf(node).every((operand) => this.ids.carries(operand));
  }

  hasIdAsOperand(node: CoreArgument): boolean {
    return operandsOf(node).some((operand) => this.ids.carries(operand));
  }

  comparesIdWithOther(node: CoreArgument): boolean {
    return isComparison(node) && operandsOf(node).filter((operand) => this.ids.carries(operand)).length === 1;
  }

  /** True if the expression takes ids, or the calls that have them, in the order of their values. */
  choosesId(node: CoreArgument): boolean {
    const hasIds = (core: Core): boolean => this.ids.carries(core) || this.calls.carries(core);
    if (node.kind === 'choose') return hasIds(node);
    if (node.kind !== 'apply' || node.operator.kind !== 'standard') return false;
    const [first, second] = operandsOf(node) as readonly [Core, Core];
    switch (node.operator.name) {
      case 'SetToSeq':
      case 'ReduceSet':
        return hasIds(first);
      case 'FoldSet':
        return hasIds(second);
      case 'FoldFunction':
        return this.ids.carriesInKey(second);
      default:
        return false;
    }
  }

  takesIdAsNumber(node: CoreArgument): boolean {
    const operands = operandsOf(node);
    const others = operands.filter((operand) => !this.ids.carries(operand));
    const hasId = others.length < operands.length;
    // `FoldSet(+, 0, ids)` and `SumSet(ids)` have no application of `+` in their text.
    const { results } = builtInCallsOf(node, this.program.definitions);
    if ([node, ...results].some((one) => this.computesWithId(one))) return true;
    if (isComparison(node)) return hasId && others.some((one) => this.isCount(one));
    if (ofSequences.includes(operatorOf(node)))
      return this.valuesOf(operands[0] as Core).some((one) => this.hasIdAsKey(one));
    if (node.kind === 'except')
      return (
        node.updates.some(({ path: [key] }) => key !== undefined && this.isIdOfCall(key)) &&
        this.isFixedTable(node.base)
      );
    if (node.kind !== 'functionApplication' || !node.args.some((one) => this.indices.carries(one)))
      return false;
    return this.valuesOf(node.function).some(isOnInterval);
  }

  private computesWithId(node: CoreArgument): boolean {
    return arithmetic.includes(operatorOf(node)) && this.hasIdAsOperand(node);
  }

  /**
   * `call.id`, or a name that a `with` binds to it. A variable may hold an id in one step, and a position in another.
   * The field `id` of another message may be no call's, so a `with` counts only with settings.
   */
  private isIdOfCall(core: Core): boolean {
    if (core.kind === 'field') return core.name === 'id' && this.indices.carries(core);
    if (!this.program.hasSettings) return false;
    return this.program.steps.some(
      (step) =>
        step.kind === 'bind' &&
        core.kind === 'name' &&
        step.symbol === core.symbol &&
        this.isIdOfCall(step.value),
    );
  }

  /**
   * True for a local on an interval such as 1..3, which never gets a new key. With a real id, an update of it changes nothing.
   * real-starts.ts finds other such tables, but may miss the update in a large model.
   */
  private isFixedTable(core: Core): boolean {
    const keepsKeys = (value: Core): boolean => {
      if (value.kind === 'except') return keepsKeys(value.base);
      if (value.kind === 'name') return core.kind === 'name' && value.symbol === core.symbol;
      return value.kind === 'function' && value.bounds.every(({ set }) => this.isConstantInterval(set));
    };
    const values = this.valuesOf(core);
    return values.some(({ kind }) => kind === 'function') && values.every(keepsKeys);
  }

  private isConstantInterval(set: CoreArgument): boolean {
    const { spec } = this.program.model;
    const [interval = set] = bodyUsedBy(spec, set);
    return (
      operatorOf(interval) === '..' &&
      operandsOf(interval).every((end) => constantOf(spec, end) !== undefined)
    );
  }

  /** 0 and negative numbers often stand for "no call", and no real id equals them. */
  private isCount(core: Core): boolean {
    if (core.kind === 'set') return core.elements.some((element) => this.isCount(element));
    return Number(constantOf(this.program.model.spec, core)) > 0 || this.counts.carries(core);
  }

  /** `id :> value`, or a function that is joined from that. */
  private hasIdAsKey(core: Core): boolean {
    const operands = operandsOf(core);
    if (operatorOf(core) === '@@') return operands.some((operand) => this.hasIdAsKey(operand));
    return operatorOf(core) === ':>' && this.ids.carries(operands[0] as Core);
  }

  /** For a local variable, its initial value and all that is assigned to it. */
  private valuesOf(core: Core): readonly Core[] {
    if (core.kind !== 'name') return [];
    const { steps, model } = this.program;
    const locals = model.spec.layout.declarations.flatMap(({ body }) => body.variables);
    return [
      ...locals.flatMap(({ symbol, initial }) => (symbol === core.symbol && initial ? [initial.value] : [])),
      ...steps.flatMap((step) => (step.kind === 'set' && step.target === core.symbol ? [step.value] : [])),
    ];
  }
}

/** Follows the field `id` of some records. A request may have such a field too, so that name alone says nothing. */
function idsIn(program: CheckedProgram, records: DataFlow, excepted?: DataFlow): DataFlow {
  return new DataFlow(program, {
    decide: (core) =>
      core.kind === 'field' && core.name === 'id'
        ? records.carries(core.record) && excepted?.carries(core.record) !== true
        : undefined,
  });
}

/** Follows the records whose field `id` is that of a process, as in `[type |-> "heartbeat", id |-> self]`. */
function recordsWithSelf(program: CheckedProgram): DataFlow {
  const isSelf = (core: Core): boolean => core.kind === 'name' && core.symbol.kind === 'self';
  return new DataFlow(program, {
    decide: (core) => fieldsSetBy(core).some(([name, value]) => name === 'id' && isSelf(value)) || undefined,
  });
}

/** `call.reply = call.id` holds in the model if the replies count the calls. */
function comparesReplyWithId(node: CoreArgument): boolean {
  const fields = isComparison(node) ? operandsOf(node).filter((operand) => operand.kind === 'field') : [];
  const records = new Set(fields.map(({ record }) => (record.kind === 'name' ? record.symbol : record)));
  return records.size === 1 && ['id', 'reply'].every((name) => fields.some((field) => field.name === name));
}

/** True for the test in `\A id \in DOMAIN open : id \in 1..MaxCalls`, which is the type of a table and no claim on a reply. */
function boundsKeys(node: CoreArgument, { formulas }: CheckedProgram): boolean {
  if (operatorOf(node) !== '\\in' && !isOrdering(node)) return false;
  const keys: readonly object[] = formulas
    .flatMap((one) => (one.kind === 'quantifier' ? one.bounds : []))
    .flatMap(({ patterns, set }) => (operatorOf(set) === 'DOMAIN' ? patterns : []));
  return operandsOf(node).some((operand) => operand.kind === 'name' && keys.includes(operand.symbol));
}

/** A sequence, or a function such as `[i \in 1..n |-> 0]`. */
function isOnInterval(core: Core): boolean {
  if (core.kind === 'function') return core.bounds.some(({ set }) => operatorOf(set) === '..');
  return ['Append', '\\o'].includes(operatorOf(core) ?? '');
}
