/**
 * Emits the parts of an expression that refer to states: variables, primes, UNCHANGED and ENABLED.
 *
 * A variable is a slot of `iface.state`, and its primed form is the same slot of `iface.next`. A formula sees a
 * per-process variable as a function of the ids, but the state has only its elements (layout.ts). `iface.whole` builds
 * that function. Usually one element is enough, so `pc[p]` becomes a call of `iface.at` instead.
 *
 * ENABLED and `\cdot` cannot be computed from two given states. They search for a successor, with code from
 * transitions.ts.
 */
import { isExpression, isTranslation } from '../../lower/index.ts';
import type { ArchetypeParameterSymbol, TranslationSymbol, VariableSymbol } from '../../resolve/index.ts';
import type { Core, CoreAction, CoreFunctionApplication, CorePrimitive } from '../../lower/index.ts';
import type { Span } from '../../source/index.ts';
import { Block } from '../expressions/block.ts';
import { atLeast, atom, level } from '../expressions/emitted.ts';
import type { Emitted, ExpressionEmitting } from '../expressions/emitted.ts';
import type { Doc } from '../../layout/index.ts';
import { callOf, join } from '../../layout/index.ts';
import type { ModelLayout, ModelVariable } from './layout.ts';
import { quote } from '../text/names.ts';
import type { ActionVariables } from './determination.ts';
import type { StateEmitting } from '../expressions/state-emitting.ts';
import type { ChoiceRecording, Transition } from './transitions.ts';
import { TransitionEmitter, next } from './transitions.ts';

export class StateEmitter implements StateEmitting {
  /** True while a body is emitted. There, another process's variable is indexed with the reader's own `self`. */
  inBody = false;
  /** True while the operand of ENABLED is emitted. */
  private isEnabling = false;
  private readonly layout: ModelLayout;
  private readonly emitter: ExpressionEmitting;
  readonly variables: ActionVariables;

  constructor(layout: ModelLayout, emitter: ExpressionEmitting) {
    this.layout = layout;
    this.emitter = emitter;
    this.variables = {
      ofAlgorithm: layout.variables.filter(({ isBeside }) => !isBeside),
      variableOf: (core) => this.variableNamed(core),
      ofInstance: (core) => (this.isEnabling ? keyOfInstance(core) : undefined),
    };
  }

  /** An action as code that enumerates its successors. */
  transition(transition: Transition, recording: ChoiceRecording | undefined): Doc {
    const emitter = new TransitionEmitter(this.variables, this.emitter, {
      triesAllDisjuncts: true,
      recording,
    });
    return emitter.emit(transition, new Block(undefined, this.emitter.module.isTaken));
  }

  variable(symbol: VariableSymbol | ArchetypeParameterSymbol, block: Block, span: Span): Emitted {
    const variable = this.layout.bySymbol.get(symbol);
    if (variable === undefined) throw new Error(`emitting: ${symbol.name} is not part of the model`);
    const iface = block.use('iface');
    if (variable.place.kind === 'own' && this.inBody)
      return atom(`${iface}.at(${variable.index}, ${iface}.self)`);
    return atom(this.read(variable, 'state', block, span));
  }

  translation(symbol: TranslationSymbol, args: readonly Doc[], block: Block): Emitted {
    const iface = block.use('iface');
    const variable = this.translated(symbol);
    if (variable !== undefined) return atom(this.read(variable, 'state', block));
    if (symbol.name === 'ProcSet') return atom(`${iface}.procSet`);
    if (symbol.name === 'vars') return atom(`${iface}.vars()`);
    return atom(callOf(`${iface}.isStep`, [quote(symbol.name), ...args]), 'boolean');
  }

  functionApplication(core: CoreFunctionApplication, block: Block): Emitted | undefined {
    const operand = core.function;
    const isPrimed = operand.kind === 'primitive' && operand.operator === "'";
    const variable = this.variableOf(isPrimed ? operand.args[0] : operand, block);
    const [only] = core.args;
    if (variable?.place.kind !== 'own' || only === undefined || core.args.length > 1) return undefined;
    return atom(
      callOf(`${block.use('iface')}.${isPrimed ? 'atNext' : 'at'}`, [
        String(variable.index),
        this.emitter.value(only, block),
        this.emitter.module.site(core.span),
      ]),
    );
  }

  primitive(core: CorePrimitive, block: Block): Emitted | undefined {
    const [operand] = core.args;
    if (operand === undefined) return undefined;
    switch (core.operator) {
      case "'":
        return atom(this.primed(operand, block, core.span));
      case 'UNCHANGED':
        return this.unchanged(operand, block);
      case 'ENABLED':
        return atom(
          this.enabling(() => this.search('enabled', operand, block)),
          'boolean',
        );
      case '\\cdot':
        return atom(this.search('holds', core, block), 'boolean');
      default:
        return undefined;
    }
  }

  action(core: CoreAction, block: Block): Emitted {
    const action = atLeast(this.emitter.condition(core.action, block), level.unary);
    const unchanged = atLeast(this.unchanged(core.subscript, block), level.unary);
    return core.box
      ? { doc: [action, ' || ', unchanged], type: 'boolean', level: level.or }
      : { doc: ['!', unchanged, ' && ', action], type: 'boolean', level: level.and };
  }

  /** A predicate that is decided by searching for one branch of an action. */
  private search(method: 'enabled' | 'holds', core: Core, block: Block): Doc {
    const emitter = new TransitionEmitter(this.variables, this.emitter, { triesAllDisjuncts: false });
    return callOf(`${block.use('iface')}.actions.${method}`, [emitter.emit({ core, ranges: [] }, block)]);
  }

  private enabling(emit: () => Doc): Doc {
    const outside = this.isEnabling;
    this.isEnabling = true;
    try {
      return emit();
    } finally {
      this.isEnabling = outside;
    }
  }

  // --- variables ---

  private translated(symbol: TranslationSymbol): ModelVariable | undefined {
    if (symbol.name === 'pc') return this.layout.pc;
    return symbol.name === 'stack' ? this.layout.stack : undefined;
  }

  /** The variable that a bare name refers to, unless the enclosing function holds it in a local. */
  private variableOf(core: Core | undefined, block: Block): ModelVariable | undefined {
    const isLocal =
      core?.kind === 'name' && core.symbol.kind !== 'translation' && block.lookup(core.symbol) !== undefined;
    return this.inBody || isLocal ? this.translatedBy(core) : this.variableNamed(core);
  }

  private translatedBy(core: Core | undefined): ModelVariable | undefined {
    return core?.kind === 'name' && core.symbol.kind === 'translation'
      ? this.translated(core.symbol)
      : undefined;
  }

  private variableNamed(core: Core | undefined): ModelVariable | undefined {
    if (core?.kind !== 'name') return undefined;
    return this.translatedBy(core) ?? this.layout.bySymbol.get(core.symbol);
  }

  /**
   * Reads a variable. Outside sections, either state may be one that an action is still building. An empty slot is then
   * left to `iface.actions.resolve`.
   */
  private read({ place, index }: ModelVariable, array: 'state' | 'next', block: Block, span?: Span): string {
    const iface = block.use('iface');
    if (place.kind !== 'shared') return `${iface}.${array === 'state' ? 'whole' : 'wholeNext'}(${index})`;
    const value = `${iface}.${array}[${place.slot}]`;
    if (this.inBody) return value;
    const site = span === undefined ? '' : `, ${this.emitter.module.site(span)}`;
    return `(${value} ?? ${iface}.actions.resolve(${iface}.${array}, ${place.slot}${site}))`;
  }

  private primed(operand: Core, block: Block, span: Span): Doc {
    const variable = this.variableOf(operand, block);
    if (variable !== undefined) return this.read(variable, 'next', block, span);
    const ofInstance = this.variables.ofInstance(operand);
    if (ofInstance !== undefined)
      return callOf(`${next}.ofInstance`, [
        this.emitter.value(ofInstance, block),
        this.emitter.module.site(operand.span),
      ]);
    return this.inNextState('primed', operand, block);
  }

  private unchanged(operand: Core, block: Block): Emitted {
    const variable = this.variableOf(operand, block);
    const iface = block.use('iface');
    if (variable !== undefined)
      return atom(
        `${iface}.isUnchanged(${variable.index}, ${this.emitter.module.site(operand.span)})`,
        'boolean',
      );
    if (isTranslation(operand, 'vars')) return atom(`${iface}.nothingChanged()`, 'boolean');
    if (operand.kind === 'tuple') {
      const parts = operand.elements.map((element): Doc =>
        atLeast(this.unchanged(element, block), level.unary),
      );
      return atom(['(', parts.length === 0 ? 'true' : join(parts, ' && '), ')'], 'boolean');
    }
    const definition = this.definitionOf(operand, block);
    if (definition !== undefined) return this.unchanged(definition, block);
    return atom(this.inNextState('isSame', operand, block), 'boolean');
  }

  /** Lets the machine evaluate an expression in the next state, or compare its values in both states. */
  private inNextState(method: 'primed' | 'isSame', operand: Core, block: Block): Doc {
    return callOf(`${block.use('iface')}.${method}`, [this.emitter.closure([], operand, block)]);
  }

  /** The body of the parameterless definition that a bare name refers to. */
  private definitionOf(core: Core, block: Block): Core | undefined {
    if (core.kind !== 'apply' || core.args.length > 0 || core.operator.kind !== 'operator') return undefined;
    const definition = this.emitter.module.definitions.get(core.operator);
    const isKnown = definition?.kind === 'operator' && block.lookup(core.operator) === undefined;
    return isKnown ? definition.body : undefined;
  }
}

/**
 * A key for an instance variable that was substituted by an expression: its name and the instance's arguments. Primed
 * within ENABLED, it is an independent variable that may take any next value.
 */
export function keyOfInstance(core: Core | undefined): Core | undefined {
  if (core?.kind !== 'apply' || core.operator.kind !== 'operator') return undefined;
  const { operator, args, span } = core;
  if (operator.isVariableOfInstance !== true) return undefined;
  const values = args.filter(isExpression);
  return { kind: 'tuple', elements: [{ kind: 'string', value: operator.name, span }, ...values], span };
}
