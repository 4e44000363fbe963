/**
 * Emits a `call` statement. A call ends its section, so it is not a JavaScript call. The section prepares the callee,
 * and returns the label at which the callee begins:
 *
 *     const callee = new PFrame();
 *     callee.n = 3;
 *     return iface.call(callee, label$P_first, label$A_afterwards);
 *
 * A model has no frames, because the stack is part of its state. There the section passes the procedure's number and
 * the arguments, and the checker's machine does the rest.
 */
import type { CallStep, JumpTarget, LoweredArgument } from '../../lower/index.ts';
import type { ArchetypeParameterSymbol } from '../../resolve/index.ts';
import type { Span } from '../../source/index.ts';
import type { Block } from '../expressions/block.ts';
import type { ExpressionEmitting } from '../expressions/emitted.ts';
import { lastingValue } from '../expressions/late-reads.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, list } from '../../layout/index.ts';
import type { ModuleContext } from './module-context.ts';
import { fieldNameFor, quote } from '../text/names.ts';
import { checkedValue } from '../types/checked-accesses.ts';
import type { BodyContext, ProcedureNames, SectionSlots, StateSymbol } from './section-context.ts';

/** The calling section. */
export interface Caller {
  readonly context: BodyContext;
  readonly emitter: ExpressionEmitting;
  readonly module: ModuleContext;
  /** The variables that were loaded into JavaScript locals. */
  readonly locals: ReadonlyMap<StateSymbol, string>;
  /** The expression for a parameter's or variable's field in the frame. */
  field(symbol: StateSymbol): string;
  /** Stores locals in the frame. */
  store(assigned: ReadonlySet<StateSymbol>, block: Block): void;
  /** The code for the label of a jump target. */
  labelOf(target: JumpTarget, span: Span): Doc;
}

/** Emits a call as the end of a section's path. */
export function emitCall(step: CallStep, caller: Caller, assigned: Set<StateSymbol>, block: Block): void {
  const { slots } = caller.context;
  if (slots !== undefined) {
    callInModel(step, caller, slots, assigned, block);
    return;
  }
  const procedure = caller.context.procedure(step.procedure);
  const callee = block.declare('callee');
  block.add(`const ${callee} = new ${procedure.frameClass}();`);
  step.args.forEach((argument, position) => {
    const parameter = procedure.params[position];
    if (parameter === undefined) throw new Error('emitting: a call with too many arguments');
    block.add([
      `${callee}.${fieldNameFor(parameter.name)} = `,
      callArgument(argument, caller, parameter, block),
      ';',
    ]);
  });
  if (procedure.preAmble !== undefined) preAmble(caller, procedure, callee, assigned, block);
  else caller.store(assigned, block);
  const iface = block.use('iface');
  const entry = caller.module.labelConstant(procedure.entry);
  block.add(
    step.returnTo === undefined
      ? `return ${iface}.tailCall(${callee}, ${entry});`
      : [`return ${iface}.call(${callee}, ${entry}, `, caller.labelOf(step.returnTo, step.span), ');'],
  );
}

/** Emits a call in a model, which has no frames and passes the arguments as values. */
function callInModel(
  step: CallStep,
  caller: Caller,
  slots: SectionSlots,
  assigned: Set<StateSymbol>,
  block: Block,
): void {
  const iface = block.use('iface');
  const { number, params } = slots.procedure(step.procedure);
  const args = step.args.map((argument, position): Doc => {
    const value = block.declare('argument');
    let doc: Doc;
    if (argument.kind === 'reference') doc = slots.forwardReference(argument.parameter, block);
    else if (argument.kind === 'variable') doc = slots.referenceTo(argument.variable, block);
    else {
      const given = lastingValue(argument.value, caller.emitter, block);
      doc = checkedValue(params[position] as object, given, argument.value.span, block, caller.module);
    }
    block.add([`const ${value} = `, doc, ';']);
    return value;
  });
  caller.store(assigned, block);
  const handed: Doc[] = [String(number), list('[', args, ']')];
  block.add(
    step.returnTo === undefined
      ? ['return ', callOf(`${iface}.tailCall`, handed), ';']
      : ['return ', callOf(`${iface}.call`, [...handed, caller.labelOf(step.returnTo, step.span)]), ';'],
  );
}

function callArgument(
  argument: LoweredArgument,
  caller: Caller,
  parameter: ArchetypeParameterSymbol,
  block: Block,
): Doc {
  if (argument.kind === 'reference') return caller.field(argument.parameter);
  if (argument.kind === 'variable')
    return `${block.use('iface')}.localRef(${block.use('frame')}, ${quote(fieldNameFor(argument.variable.name))})`;
  if (parameter.ref) throw new Error('emitting: a value given to a reference parameter');
  return lastingValue(argument.value, caller.emitter, block);
}

/**
 * Initialises the callee. Initial values may read the caller's variables through references, so those are stored first.
 * If a read blocks, or a set to choose from is empty, the section is abandoned and must restore them.
 */
function preAmble(
  caller: Caller,
  procedure: ProcedureNames,
  callee: string,
  assigned: Set<StateSymbol>,
  block: Block,
): void {
  const { readsInPreAmble, choosesInPreAmble } = procedure;
  const changed = [...caller.locals].filter(([symbol]) => assigned.has(symbol));
  const restorations = (readsInPreAmble || choosesInPreAmble ? changed : []).map(([symbol, local]) => {
    const name = block.declare(`${local}_before`);
    block.add(`const ${name} = ${caller.field(symbol)};`);
    return `${caller.field(symbol)} = ${name};`;
  });
  caller.store(assigned, block);
  const call = `${procedure.preAmble ?? ''}(${block.use('iface')}, ${callee})`;
  const statement: Doc = choosesInPreAmble
    ? [`if (!${call}) `, blockOf([...restorations, `return ${caller.module.use('BLOCKED')};`])]
    : `${call};`;
  if (restorations.length === 0) block.add(statement);
  else
    block.add(['try ', blockOf([statement]), ' catch (error) ', blockOf([...restorations, 'throw error;'])]);
}
