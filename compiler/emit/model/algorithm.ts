/**
 * Emits the algorithm of a model: the ids of its processes, its initial values, its sections and its mapping macros.
 *
 * The sections come from program/sections.ts, as a program's do. But a model has no frames and no real resources. Its
 * variables are slots of a state array (layout.ts), and this file tells the section emitter where they are:
 *
 * | access | program | model |
 * | --- | --- | --- |
 * | load a local | `frame.n` | `iface.state[iface.base + 1]` |
 * | store a local | `frame.n` | `iface.next[iface.base + 1]` |
 * | a ref parameter | `frame.net` | `iface.references[0]` |
 *
 * The offset 1 is an example. `iface.base` is the first slot of the process that takes the step.
 */
import type { CoreArgument, LoweredArchetype, LoweredVariable } from '../../lower/index.ts';
import { anyCore, coreNodes } from '../../lower/index.ts';
import { Block } from '../expressions/block.ts';
import type { ExpressionEmitter } from '../expressions/expressions.ts';
import { withLateReads } from '../expressions/late-reads.ts';
import { keptValue } from '../expressions/kept-values.ts';
import type { Doc } from '../../layout/index.ts';
import { blockOf, callOf, list } from '../../layout/index.ts';
import type { ModelDeclaration, ModelLayout, ModelVariable } from './layout.ts';
import { modelSections, ownVariable, parameterVariables } from './layout.ts';
import type { StateEmitter } from './state.ts';
import type { ModuleContext } from '../program/module-context.ts';
import { quote } from '../text/names.ts';
import { emitMappingBody, emitSection } from '../program/sections.ts';
import type { BodyContext, SectionSlots } from '../program/section-context.ts';
import { checkedValue } from '../types/checked-accesses.ts';
import { expressionFunction, arrayOf } from './fragments.ts';

/** Callbacks that number the choices, waits and refusals that sections report. */
export type SectionNotes = Pick<BodyContext, 'noteChoice' | 'noteWait' | 'noteRefusal'>;

export class AlgorithmEmitter {
  private readonly layout: ModelLayout;
  private readonly module: ModuleContext;
  private readonly emitter: ExpressionEmitter;
  private readonly state: StateEmitter;
  private readonly notes: SectionNotes;

  constructor(layout: ModelLayout, emitter: ExpressionEmitter, state: StateEmitter, notes: SectionNotes) {
    this.layout = layout;
    this.module = emitter.module;
    this.emitter = emitter;
    this.state = state;
    this.notes = notes;
  }

  /** The algorithm's properties of the object that `ModelProgram.source` returns. */
  emit(): readonly (readonly [string, Doc])[] {
    const { layout } = this;
    for (const { body, section } of modelSections(layout))
      this.module.declareSection(body.name, section.label);
    return [
      [
        'ids',
        arrayOf(
          layout.declarations.map(({ id }) =>
            id === undefined ? 'undefined' : expressionFunction(this.emitter, id),
          ),
        ),
      ],
      [
        'initShared',
        this.initialisation((block) => {
          this.initialise(layout.globals, block);
        }),
      ],
      [
        'initProcedures',
        this.initialisation((block) => {
          this.initProcedures(block);
        }),
      ],
      ['initArguments', arrayOf(layout.declarations.map((declaration) => this.initArguments(declaration)))],
      ['initOwn', arrayOf(layout.declarations.map((declaration) => this.initOwn(declaration)))],
      ['initCalled', arrayOf(layout.procedures.map((procedure) => this.initCalled(procedure)))],
      ['sections', arrayOf(this.sections())],
      ['mappings', arrayOf(this.mappings())],
    ];
  }

  private sections(): readonly Doc[] {
    this.state.inBody = true;
    const sections = modelSections(this.layout).map(({ body, section }) =>
      emitSection(section, '', { ...this.contextOf(body), notesBranches: true }, this.emitter),
    );
    this.state.inBody = false;
    return sections;
  }

  /**
   * For each mapping macro, an array of its bodies: read, write, and then the optional operators such as `M_Restart`.
   * The checker's machine expects them in this order.
   */
  private mappings(): readonly Doc[] {
    return this.layout.mappingMacros.map((macro): Doc => {
      const body: LoweredArchetype = {
        kind: 'archetype',
        name: macro.name,
        span: macro.span,
        params: [],
        paramInitials: [],
        variables: [],
        sections: [],
      };
      const context = this.contextOf(body);
      return list(
        '[',
        [
          emitMappingBody(macro.read, 'read', context, this.emitter),
          emitMappingBody(macro.write, 'write', context, this.emitter),
          ...[
            macro.commit,
            macro.restart,
            macro.validate,
            macro.fair,
            macro.unsent,
            macro.bound,
            macro.refused,
          ].map((steps) =>
            steps === undefined ? 'undefined' : emitMappingBody(steps, 'read', context, this.emitter),
          ),
        ],
        ']',
      );
    });
  }

  /** Declares a constant with the number of each label. Call it after `emit`. */
  labels(): readonly Doc[] {
    return modelSections(this.layout).flatMap(({ body, section }, number) => {
      const constant = this.module.label(body.name, section.label);
      return [`const ${constant} = ${number};`];
    });
  }

  private contextOf(body: LoweredArchetype): BodyContext {
    return { body, frameClass: '', procedure: withoutFrame, slots: this.slots(body), ...this.notes };
  }

  /** Tells the sections of a body where its variables and references are. */
  private slots(body: LoweredArchetype): SectionSlots {
    const { layout } = this;
    const isProcedure = layout.procedures.includes(body);
    const placeOf = (symbol: object): ModelVariable | undefined => ownVariable(layout, body, symbol);
    return {
      load: (symbol, block) => {
        if (symbol.kind === 'archetypeParameter' && symbol.ref)
          return isProcedure
            ? referenceIn(layout.bySymbol.get(symbol) as ModelVariable, block)
            : `${block.use('iface')}.references[${body.params.indexOf(symbol)}]`;
        const variable = placeOf(symbol);
        return variable === undefined ? undefined : slotAccess(variable, 'state', block);
      },
      store: (symbol, block) => {
        const variable = placeOf(symbol);
        if (variable === undefined)
          throw new Error(`emitting: ${symbol.name} is not a variable of ${body.name}`);
        return slotAccess(variable, 'next', block);
      },
      forwardReference: (parameter, block) => {
        if (!isProcedure) return quote(parameter.name);
        const value = slotAccess(layout.bySymbol.get(parameter) as ModelVariable, 'state', block);
        const name = `${body.name}.${parameter.name}`;
        return this.module.checked.get(parameter) === name
          ? [`${block.use('iface')}.passedThrough(${quote(name)}, `, value, ')']
          : value;
      },
      referenceTo: (symbol, block) =>
        isProcedure
          ? `${block.use('iface')}.frameReference(${String(layout.bySymbol.get(symbol)?.index)}, ${layout.procedures.indexOf(body)})`
          : quote(symbol.name),
      procedure: (name) => {
        const number = layout.procedures.findIndex((procedure) => procedure.name === name);
        return { number, params: layout.procedures[number]?.params ?? [] };
      },
    };
  }

  // --- initial values ---

  /** `(iface) => { ... }`, which puts initial values into `iface.next`. */
  private initialisation(emitBody: (block: Block) => void): Doc {
    const block = new Block(undefined, this.module.isTaken);
    withLateReads(block, this.module, () => emitBody(block));
    return [`(${block.parameterName('iface')}) => `, blockOf(block.statements)];
  }

  /**
   * The values that procedures' variables have before any call, as in pcal.trans. A ref parameter has no target then,
   * so a variable that reads one has no value yet.
   */
  private initProcedures(block: Block): void {
    for (const procedure of this.layout.procedures) {
      const inner = new Block(block);
      const unknown = new Set<object>();
      for (const { symbol, initial } of procedure.variables)
        // A variable `x \in S` gets its value at the call. pcal.trans has no such variables in procedures.
        if (
          initial?.relation === '\\in' ||
          (initial !== undefined && anyCore(initial.value, (node) => isUnknown(node, unknown)))
        )
          unknown.add(symbol);
      const variables = procedure.variables.filter(({ symbol }) => !unknown.has(symbol));
      const later = [...unknown].map((symbol) => ({ symbol, initial: undefined }));
      // No code of the procedure sees these values, so its types do not apply.
      this.initialise([...parameterVariables(procedure), ...variables, ...later], inner, false);
      block.add(blockOf(inner.statements));
    }
  }

  /**
   * Initialises a procedure's variables at a call. The initial values see the new parameters, and whatever the calling
   * step has assigned.
   */
  private initCalled(procedure: LoweredArchetype): Doc {
    const { params, variables } = procedure;
    const read = coreNodes(variables.flatMap(({ initial }) => initial?.value ?? [])).flatMap((node) =>
      node.kind === 'name' ? [node.symbol] : [],
    );
    return this.initialisation((block) => {
      for (const symbol of new Set([...params, ...read])) {
        const variable = ownVariable(this.layout, procedure, symbol);
        if (variable === undefined || variable.isBeside) continue;
        const isRef = symbol.kind === 'archetypeParameter' && symbol.ref;
        block.bind(symbol, isRef ? referenceIn(variable, block) : slotAccess(variable, 'next', block));
      }
      this.initialise(variables, block);
    });
  }

  /**
   * Initialises the variables that an instance creates by passing an expression to a ref parameter. They stand for
   * resources, which may outlive a restart, so they are separate from `initOwn`.
   */
  private initArguments(declaration: ModelDeclaration): Doc {
    return this.initialisation((block) => this.initialise(givenValues(declaration, true), block));
  }

  /** Initialises the value parameters and the locals of one process. */
  private initOwn(declaration: ModelDeclaration): Doc {
    const { body } = declaration;
    return this.initialisation((block) => {
      this.initialise(givenValues(declaration, false), block);
      body.params.forEach((parameter, position) => {
        if (parameter.ref) block.bind(parameter, `${block.use('iface')}.references[${position}]`);
      });
      this.initialise(body.variables, block);
    });
  }

  /**
   * Assigns initial values in order, so that each can read the earlier ones. With `hasTypes`, they are tested against
   * their annotations.
   */
  private initialise(
    variables: readonly { readonly symbol: object; readonly initial: LoweredVariable['initial'] }[],
    block: Block,
    hasTypes = true,
  ): void {
    for (const { symbol, initial } of variables) {
      const variable = this.layout.bySymbol.get(symbol);
      if (variable === undefined) continue;
      const place = slotAccess(variable, 'next', block);
      const value = this.initialValue(variable, initial, block);
      // A ref parameter that is given an expression is tested at each access instead.
      const isTested = hasTypes && initial !== undefined && !('ref' in symbol && symbol.ref === true);
      const tested = isTested ? checkedValue(symbol, value, initial.value.span, block, this.module) : value;
      block.add([`${place} = `, tested, ';']);
      block.bind(symbol, place);
    }
  }

  private initialValue(variable: ModelVariable, initial: LoweredVariable['initial'], block: Block): Doc {
    const { module } = this;
    if (initial === undefined) return module.use('defaultInitValue');
    if (initial.relation === '=') return keptValue(initial.value, this.emitter, block);
    const set = block.declare(`${variable.name}_set`);
    block.add([`const ${set} = `, keptValue(initial.value, this.emitter, block), ';']);
    return callOf(`${block.use('iface')}.chooseInitial`, [set, module.site(initial.value.span)]);
  }
}

/** The ref or value parameters to which an instance passes an expression. */
function givenValues(
  { body, instance }: ModelDeclaration,
  isRef: boolean,
): readonly { readonly symbol: object; readonly initial: LoweredVariable['initial'] }[] {
  return body.params.flatMap((symbol, position) => {
    const argument = instance?.args[position];
    return symbol.ref === isRef && argument?.kind === 'value'
      ? [{ symbol, initial: { relation: '=' as const, value: argument.value } }]
      : [];
  });
}

function isUnknown(node: CoreArgument, unknown: ReadonlySet<object>): boolean {
  return node.kind === 'nestedRead' || (node.kind === 'name' && unknown.has(node.symbol));
}

/** The target of a ref parameter of the running procedure. */
function referenceIn({ index }: ModelVariable, block: Block): string {
  return `${block.use('iface')}.reference(${index})`;
}

/** Only a program's calls need the names of a procedure's frame, so a model never asks for them. */
function withoutFrame(name: string): never {
  throw new Error(`emitting: procedure ${name} has no frame`);
}

/** The code for a variable's slot in the current or the next state. */
function slotAccess(variable: ModelVariable, array: 'state' | 'next', block: Block): string {
  const iface = block.use('iface');
  const { place } = variable;
  return place.kind === 'shared'
    ? `${iface}.${array}[${place.slot}]`
    : `${iface}.${array}[${iface}.base + ${place.offset}]`;
}
