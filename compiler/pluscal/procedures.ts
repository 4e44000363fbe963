/**
 * PlusCal has no `ref` parameters. So a procedure is copied for each combination of references that it is passed, with
 * their targets written into the copy. `call Add(ref x)` and `call Add(ref y)` call two procedures, `Add` and `Add2`.
 *
 * `body` is also the sequence of passes that every body goes through, including those of processes.
 */
import { errorAt } from '../diagnostics/index.ts';
import type { ArchetypeParameterSymbol, Symbol } from '../resolve/index.ts';
import type { Span } from '../source/index.ts';
import { byName, nodesIn } from '../syntax/index.ts';
import type {
  CallStatement,
  Expression,
  Name,
  Parameter,
  ProcedureDefinition,
  Statement,
} from '../syntax/index.ts';
import { entering, leaving } from './activations.ts';
import { BodyTranslator } from './body-translator.ts';
import type { CalledProcedure, Initial, BodyContext } from './body-translator.ts';
import { CallGraph } from './call-graph.ts';
import { withCommits } from './commits.ts';
import { fieldOfRunning, activationsOf, locationIn, plainly, referenceIn } from './frames.ts';
import type { Frame, StoredReference } from './frames.ts';
import { isMisplaced, withGotos } from './gotos.ts';
import { SingleAssignments } from './single-assignment.ts';
import { tidied } from './tidy.ts';
import { applied, infix, name, numeral, nowhere, valueAt, variable } from './trees.ts';
import type { AssemblyContext } from './assembly-context.ts';

/** The limit on specialised procedures. Recursion that keeps passing new references would otherwise never end. */
const mostProcedures = 200;

/** A procedure specialised for particular references. */
interface Specialisation {
  readonly name: string;
  /** The PlusCal variables that a call saves. */
  readonly variables: readonly string[];
  made: ProcedureDefinition | undefined;
}

/** A `ref` argument whose target belongs to the caller. */
interface OwnArgument {
  readonly symbol: Symbol;
  readonly text: string;
  readonly span: Span;
}

const isParameter = (symbol: Symbol): boolean => symbol.kind === 'archetypeParameter';

/** Translates bodies, and specialises each procedure that they call for the references it is passed. */
export class ProcedureAssembly {
  private readonly context: AssemblyContext;
  private readonly sourceProcedures: ReadonlyMap<string, ProcedureDefinition>;
  private readonly procedures = new Map<string, Specialisation>();
  /** The value parameters and locals of each specialised procedure, by its PlusCal name. */
  private readonly ofProcedures = new Map<string, readonly string[]>();
  private readonly calls = new CallGraph();

  constructor(context: AssemblyContext) {
    this.context = context;
    this.sourceProcedures = byName(context.source.procedures);
  }

  /** The procedures called by the bodies translated so far. */
  definitions(): readonly ProcedureDefinition[] {
    return [...this.procedures.values()].flatMap(({ made }) => (made === undefined ? [] : [made]));
  }

  /** The procedures translated so far whose parameters PlusCal's own stack may lose. */
  losingParameters(): readonly ProcedureDefinition[] {
    return this.definitions().filter(
      (procedure) => procedure.params.length > 0 && this.calls.losesParametersOf(procedure.name.text),
    );
  }

  body(
    statements: readonly Statement[],
    frame: Frame,
    end: string | undefined,
    own: readonly string[],
  ): readonly Statement[] {
    const translate = (list: readonly Statement[]): readonly Statement[] => {
      const translated = new BodyTranslator(this.surroundings(frame)).statements(list);
      return tidied(this.assignments(own).body(withCommits(translated, frame, this.context)));
    };
    const structured = translate(statements);
    return isMisplaced(structured) ? translate(withGotos(statements, end)) : structured;
  }

  surroundings(frame: Frame): BodyContext {
    const { activations } = this.context;
    return {
      bindings: this.context.spec.bindings,
      fresh: this.context.fresh,
      self: frame.self,
      locationOf: (symbol) => locationIn(frame, symbol),
      referenceOf: (symbol) => referenceIn(frame, symbol),
      labelOf: (label) => frame.labels.get(label) ?? label,
      procedureFor: (call, isTail) => this.procedureFor(call, isTail, frame),
      leaving: activations === undefined ? [] : leaving(activations, frame.self),
    };
  }

  private assignments(own: readonly string[]): SingleAssignments {
    return new SingleAssignments(this.context.fresh, {
      own,
      ofProcedure: (called) => this.ofProcedures.get(called) ?? [],
      cannotCall: () => {
        this.context.needsActivations = true;
      },
      tooDeep: (label) => {
        const span =
          label === undefined || label.span === nowhere ? this.context.source.name.span : label.span;
        this.context.diagnostics.push(
          errorAt('MP109', span, 'The PlusCal form of this step would nest too deeply, or become too long.', {
            hint: 'Split the step with a label, or assign to each variable only once.',
          }),
        );
      },
    });
  }

  /**
   * Returns the specialisation for a call's references, creating it on first use. A procedure without references has
   * only one.
   */
  private procedureFor(call: CallStatement, isTail: boolean, caller: Frame): CalledProcedure | undefined {
    const definition = this.sourceProcedures.get(call.procedure.text);
    if (definition === undefined) return undefined;
    if (isTail) this.refuseOwn(call, caller);
    const given = definition.params.map((param, position) => this.given(call, position, param, caller));
    const key = [definition.name.text, ...given.map(keyOf)].join('|');
    const known = this.procedures.get(key) ?? this.makeProcedure(key, definition, given, call);
    if (known === undefined) return undefined;
    const lendsParameter = this.ownArguments(call, caller).some(({ symbol }) => isParameter(symbol));
    this.calls.add({ caller: caller.owner, callee: known.name, isTail, lendsParameter });
    const { activations } = this.context;
    if (activations === undefined) return { name: known.name };
    return {
      name: known.name,
      entering: (args, inner) => {
        const during: Frame = {
          ...caller,
          variables: new Map(),
          references: new Map(
            definition.params.flatMap((param, position) => {
              const symbol = this.context.symbolOf(param.name);
              const reference = this.seenByCaller(call, position, param, caller);
              return symbol === undefined || reference === undefined ? [] : [[symbol, reference]];
            }),
          ),
        };
        const entry = {
          name: activations,
          self: caller.self,
          fresh: this.context.fresh,
          definition,
          levels: definition.params.flatMap((param, position) => {
            const level = this.levelOf(call, position, caller, activations);
            return level === undefined ? [] : [[param.name.text, level] as const];
          }),
          bind: (declared: Name, bound: string) => {
            const symbol = this.context.symbolOf(declared);
            if (symbol !== undefined) during.variables.set(symbol, plainly(bound));
          },
          translator: new BodyTranslator(this.surroundings(during)),
        };
        return entering(entry, args, isTail, inner);
      },
    };
  }

  /** The target of a `ref` argument, as the caller sees it. */
  private seenByCaller(
    call: CallStatement,
    position: number,
    param: Parameter,
    caller: Frame,
  ): StoredReference | undefined {
    const argument = call.args[position];
    if (!param.ref || argument?.kind !== 'refArgument') return undefined;
    const symbol = this.context.spec.bindings.references.get(argument) as
      ArchetypeParameterSymbol | undefined;
    if (symbol === undefined) return undefined;
    const reference = caller.references.get(symbol);
    if (reference !== undefined) return reference;
    const storage = caller.variables.get(symbol) ?? plainly(argument.name.text);
    return { storage, arity: param.arity, mapping: undefined };
  }

  /**
   * The target as the callee sees it. If it lies in another activation record, a field named after the parameter
   * locates that record.
   */
  private given(
    call: CallStatement,
    position: number,
    param: Parameter,
    caller: Frame,
  ): StoredReference | undefined {
    const reference = this.seenByCaller(call, position, param, caller);
    if (reference?.storage.kind !== 'activation') return reference;
    return { ...reference, storage: { ...reference.storage, level: param.name.text } };
  }

  /** The number of records older than the one that an argument points into. */
  private levelOf(
    call: CallStatement,
    position: number,
    caller: Frame,
    activations: string,
  ): Expression | undefined {
    const param = this.sourceProcedures.get(call.procedure.text)?.params[position];
    const storage = param && this.seenByCaller(call, position, param, caller)?.storage;
    if (storage?.kind !== 'activation') return undefined;
    if (storage.level !== undefined) return fieldOfRunning(activations, caller.self, storage.level);
    return infix('-', applied('Len', valueAt(activationsOf(activations, caller.self))), numeral(1));
  }

  /** The `ref` arguments that point to the caller's own locals and value parameters. */
  private ownArguments(call: CallStatement, caller: Frame): readonly OwnArgument[] {
    return call.args.flatMap((argument) => {
      const symbol = this.context.spec.bindings.references.get(argument);
      if (argument.kind !== 'refArgument' || symbol === undefined) return [];
      const isOwn = caller.variables.has(symbol) && !this.context.ofProcesses.has(symbol);
      return isOwn ? [{ symbol, text: argument.name.text, span: argument.span }] : [];
    });
  }

  /** A tail call pops the caller's record, so it cannot pass references to the caller's variables. */
  private refuseOwn(call: CallStatement, caller: Frame): void {
    for (const { symbol, text, span } of this.ownArguments(call, caller)) {
      // On PlusCal's own stack, the parameters outlast the call. See call-graph.ts.
      if (isParameter(symbol) && this.context.activations === undefined) continue;
      this.context.reportUnsupported(
        span,
        `This tail call discards the stack frame that holds ${text}.`,
        'Put a label before the return.',
      );
    }
  }

  private makeProcedure(
    key: string,
    definition: ProcedureDefinition,
    given: readonly (StoredReference | undefined)[],
    call: CallStatement,
  ): Specialisation | undefined {
    if (this.procedures.size >= mostProcedures) {
      if (this.context.activations === undefined) this.context.needsActivations = true;
      else
        this.context.reportUnsupported(
          call.span,
          'These references have no PlusCal form: every call would need a procedure of its own.',
          'Use fewer procedures with ref parameters, or pass them fewer distinct variables.',
        );
      return undefined;
    }
    const chosen = this.context.take(definition.name.text);
    const frame = this.context.frame(chosen, variable('self'), definition.body);
    for (const [symbol, storage] of this.context.ofProcesses) frame.variables.set(symbol, storage);
    const { params, variables } = definition;
    const own = [
      ...params.flatMap(({ name: declared }, position) =>
        given[position] === undefined ? [[declared, 'parameter'] as const] : [],
      ),
      ...variables.map(({ name: declared }) => [declared, 'procedure variable'] as const),
    ].map(([declared, kind]) => ({ declared, text: this.context.variableName(declared, kind, chosen) }));
    for (const { declared, text } of own) this.store(declared, text, frame);
    params.forEach((param, position) => {
      const symbol = this.context.symbolOf(param.name);
      const reference = given[position];
      if (symbol !== undefined && reference !== undefined) frame.references.set(symbol, reference);
    });
    const procedure: Specialisation = {
      name: chosen,
      variables: this.context.activations === undefined ? own.map(({ text }) => text) : [],
      made: undefined,
    };
    this.procedures.set(key, procedure);
    this.ofProcedures.set(chosen, procedure.variables);
    const textOf = (declared: Name): Name => ({
      ...declared,
      text: own.find((one) => one.declared === declared)?.text ?? declared.text,
    });
    procedure.made = {
      kind: 'procedure',
      name: name(chosen),
      ...(this.context.activations === undefined
        ? this.ownDeclarations(definition, given, frame, textOf)
        : {
            params: [],
            // These are declared only to make pcal.trans declare `defaultInitValue`.
            variables: variables
              .filter(({ initial }) => initial === undefined)
              .map((declared) => ({ ...declared, name: textOf(declared.name) })),
          }),
      body: this.body(definition.body, frame, 'Error', procedure.variables),
      span: definition.span,
    };
    return procedure;
  }

  /** Assigns storage to a procedure's parameter or local. */
  private store(declared: Name, text: string, frame: Frame): void {
    const symbol = this.context.symbolOf(declared);
    if (symbol === undefined) return;
    const { activations } = this.context;
    if (activations === undefined) {
      frame.variables.set(symbol, plainly(text));
      return;
    }
    const field = declared.text;
    frame.variables.set(symbol, { kind: 'activation', name: activations, field, level: undefined });
    if (this.context.names.mentionedAfter.has(symbol))
      this.context.reportUnsupported(
        declared.span,
        `The PlusCal form stores ${field} in activation records, so definitions after the algorithm cannot refer to it.`,
        'Put a label before each call that saves a changed variable. Do not pass references to locals in recursive calls, or read them in initial values.',
      );
  }

  /** pcal.trans evaluates a procedure's initial values in Init too, where only the global variables have theirs yet. */
  private readsLocalByReference({ value }: Initial, { references }: Frame): boolean {
    const { source, spec } = this.context;
    return nodesIn(value).some((node) => {
      const symbol = spec.bindings.references.get(node);
      const storage = symbol && references.get(symbol)?.storage;
      return storage?.kind === 'variable' && source.variables.every((one) => one.name.text !== storage.name);
    });
  }

  private ownDeclarations(
    { params, variables }: ProcedureDefinition,
    given: readonly (StoredReference | undefined)[],
    frame: Frame,
    textOf: (declared: Name) => Name,
  ): Pick<ProcedureDefinition, 'params' | 'variables'> {
    const initialOf = (initial: Initial | undefined): Initial | undefined => {
      if (initial === undefined) return undefined;
      const translated = new BodyTranslator(this.surroundings(frame)).initial(initial);
      if (translated?.relation !== '=' || this.readsLocalByReference(initial, frame))
        this.context.needsActivations = true;
      return translated;
    };
    return {
      params: params.flatMap((param, position) =>
        given[position] === undefined
          ? [{ ...param, name: textOf(param.name), initial: initialOf(param.initial) }]
          : [],
      ),
      variables: variables.map((declared) => ({
        ...declared,
        name: textOf(declared.name),
        initial: initialOf(declared.initial),
      })),
    };
  }
}

/** The key that distinguishes the specialisations of one procedure. */
function keyOf(reference: StoredReference | undefined): string {
  if (reference === undefined) return '';
  const { storage, mapping } = reference;
  const place = storage.kind === 'activation' ? `activation ${storage.field}` : storage.name;
  return `${place} ${mapping?.name.text ?? ''}`;
}
