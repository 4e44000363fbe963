/**
 * Turns each instance into a PlusCal process with its own copy of the archetype's body. An argument `ref x` makes the
 * parameter stand for the global x. Any other argument becomes a local of the process, with that initial value.
 */
import { byName, mappingAt } from '../syntax/index.ts';
import type {
  ArchetypeDefinition,
  Expression,
  InstanceDeclaration,
  MappingMacroDefinition,
  ProcessDefinition,
  StateVariable,
} from '../syntax/index.ts';
import { BodyTranslator } from './body-translator.ts';
import type { Initial } from './body-translator.ts';
import { plainly } from './frames.ts';
import type { Frame, Storage } from './frames.ts';
import { asFunctions, choosesByProcess, declaration } from './local-variables.ts';
import type { Local } from './local-variables.ts';
import { variable } from './trees.ts';
import type { AssemblyContext } from './assembly-context.ts';
import type { ProcedureAssembly } from './procedures.ts';

/** A process's local variable whose storage is not yet decided. */
interface LocalSource {
  readonly name: string;
  readonly store: (storage: Storage) => void;
  /** The initial value for the process `self`. */
  readonly initial: (self: Expression) => Initial | undefined;
}

/** Turns archetype instances and plain processes into PlusCal processes. */
export class ProcessAssembly {
  /** Local variables that had to become global functions. */
  readonly functions: StateVariable[] = [];
  private readonly context: AssemblyContext;
  private readonly procedures: ProcedureAssembly;
  private readonly sourceArchetypes: ReadonlyMap<string, ArchetypeDefinition>;
  private readonly mappingMacros: ReadonlyMap<string, MappingMacroDefinition>;

  constructor(context: AssemblyContext, procedures: ProcedureAssembly) {
    this.context = context;
    this.procedures = procedures;
    this.sourceArchetypes = byName(context.source.archetypes);
    this.mappingMacros = byName(context.source.mappingMacros);
  }

  /** Translates all processes, and returns them in source order. */
  translate(): readonly ProcessDefinition[] {
    const { source } = this.context;
    for (const { name: owner, variables: locals } of source.processes)
      for (const { name: declared } of locals) {
        const symbol = this.context.symbolOf(declared);
        const local = this.context.variableName(declared, 'process variable', owner.text);
        if (symbol !== undefined) this.context.ofProcesses.set(symbol, plainly(local));
      }
    return [
      ...source.processes.map((process) => this.plainProcess(process)),
      ...source.instances.flatMap((instance) => this.instance(instance)),
    ].sort((a, b) => a.span.start - b.span.start);
  }

  private self(relation: '=' | '\\in', id: Expression): Expression {
    return relation === '\\in' ? variable('self') : id;
  }

  private plainProcess(process: ProcessDefinition): ProcessDefinition {
    const id = this.context.outside().rewrite(process.id);
    const frame = this.context.frame(process.name.text, this.self(process.relation, id), process.body);
    const locals = process.variables.map((declared) => this.local(declared, frame));
    const variables = this.localVariables(locals, process.relation, id, frame);
    return { ...process, id, variables, body: this.procedures.body(process.body, frame, 'Done', []) };
  }

  private instance(instance: InstanceDeclaration): readonly ProcessDefinition[] {
    const archetype = this.sourceArchetypes.get(instance.archetype.text);
    if (archetype === undefined) return [];
    const { fairness, relation, span } = instance;
    const id = this.context.outside().rewrite(instance.id);
    const frame = this.context.frame(instance.name.text, this.self(relation, id), archetype.body);
    const locals = [
      ...this.parameters(instance, archetype, frame),
      ...archetype.variables.map((declared) => this.local(declared, frame)),
    ];
    const variables = this.localVariables(locals, relation, id, frame);
    const body = this.procedures.body(archetype.body, frame, 'Done', []);
    return [{ kind: 'process', fairness, name: instance.name, relation, id, variables, body, span }];
  }

  /** Value parameters, and `ref` parameters that are passed expressions, become locals of the process. */
  private parameters(
    instance: InstanceDeclaration,
    archetype: ArchetypeDefinition,
    frame: Frame,
  ): readonly LocalSource[] {
    return archetype.params.flatMap((param, position): readonly LocalSource[] => {
      const argument = instance.args[position];
      const symbol = this.context.symbolOf(param.name);
      if (argument === undefined || symbol === undefined) return [];
      const reference = { arity: param.arity, mapping: this.mappingOf(instance, position) };
      if (argument.kind === 'refArgument') {
        frame.references.set(symbol, { ...reference, storage: plainly(argument.name.text) });
        return [];
      }
      const local = this.context.variableName(param.name, 'process variable', frame.owner);
      const store = (storage: Storage): void => {
        if (param.ref) frame.references.set(symbol, { ...reference, storage });
        else frame.variables.set(symbol, storage);
      };
      const initial = (self: Expression): Initial => ({
        relation: '=',
        value: this.context.outside(self).rewrite(argument.value),
      });
      return [{ name: local, store, initial }];
    });
  }

  private mappingOf(instance: InstanceDeclaration, position: number): MappingMacroDefinition | undefined {
    const clause = mappingAt(instance, position);
    return clause && this.mappingMacros.get(clause.macro.text);
  }

  private local({ name: declared, initial }: StateVariable, frame: Frame): LocalSource {
    const symbol = this.context.symbolOf(declared);
    const known = symbol && this.context.ofProcesses.get(symbol);
    const store = (storage: Storage): void => {
      if (symbol === undefined) return;
      frame.variables.set(symbol, storage);
      if (known !== undefined) this.context.ofProcesses.set(symbol, storage);
    };
    return {
      name: known?.name ?? this.context.variableName(declared, 'process variable', frame.owner),
      store,
      initial: (self) => initial && this.initial(initial, { ...frame, self }),
    };
  }

  private initial(initial: Initial, frame: Frame): Initial {
    const translated = new BodyTranslator(this.procedures.surroundings(frame)).initial(initial);
    if (translated === undefined)
      this.context.reportUnsupported(
        initial.value.span,
        'This initial value has no PlusCal equivalent: reading it does more than choose a value or wait.',
        'Assign the value in the first step instead.',
      );
    return translated ?? initial;
  }

  /** Declares a process's locals. Those that PlusCal cannot declare locally become global functions. */
  private localVariables(
    locals: readonly LocalSource[],
    relation: '=' | '\\in',
    id: Expression,
    frame: Frame,
  ): readonly StateVariable[] {
    const valuesFor = (self: Expression): readonly Local[] =>
      locals.map((local) => ({ name: local.name, initial: local.initial(self) }));
    for (const local of locals) local.store(plainly(local.name));
    const own = valuesFor(frame.self);
    const isSupported = this.context.diagnostics.length === 0;
    if (relation === '=' || !isSupported || !choosesByProcess(own)) return own.map(declaration);
    for (const [index, local] of locals.entries())
      if (own[index]?.initial !== undefined) local.store({ kind: 'function', name: local.name });
    const self = this.context.fresh.like('self');
    const initials = valuesFor(variable(self));
    this.functions.push(...asFunctions(initials, id, self, this.context.fresh));
    return initials.filter(({ initial }) => initial === undefined).map(declaration);
  }
}
