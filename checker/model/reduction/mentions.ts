/** Finds the variables that code names, directly or in definitions. Accesses through references are not among them. */
import type {
  Core,
  CoreArgument,
  LoweredArchetype,
  LoweredMappingMacro,
  ModelDeclaration,
  ModelLayout,
  ModelVariable,
  Step,
} from '../../../compiler/internals.ts';
import {
  coreChildren,
  operatorUsedBy,
  ownVariable,
  stepExpressions,
  stepsWithin,
} from '../../../compiler/internals.ts';
import type { Reads } from '../plan/reads.ts';

/** `direct`: by its own name, in code that all its owners run. `self`: only the element at `self`. `any`: any part. */
export interface Mention {
  readonly variable: ModelVariable;
  readonly way: 'direct' | 'self' | 'any';
}

export class Mentions {
  private readonly layout: ModelLayout;
  private readonly reads: Reads;
  private readonly inBodies = new Map<LoweredArchetype, readonly Mention[]>();
  private readonly inDefinitions = new Map<object, readonly Mention[]>();

  constructor(layout: ModelLayout, reads: Reads) {
    this.layout = layout;
    this.reads = reads;
  }

  /** Assigned variables count too. */
  inBody(body: LoweredArchetype): readonly Mention[] {
    const found =
      this.inBodies.get(body) ??
      this.inSteps(
        body.sections.flatMap((each) => each.body),
        body,
      );
    this.inBodies.set(body, found);
    return found;
  }

  /** True if a process or a procedure names the variable. */
  isInCode(variable: ModelVariable): boolean {
    const { declarations, procedures } = this.layout;
    const all = [
      ...declarations.flatMap(({ body }) => this.inBody(body)),
      ...procedures.flatMap((body) => [...this.inBody(body), ...this.inInitialValues(body)]),
    ];
    return all.some((mention) => mention.variable === variable);
  }

  inInitialValues(body: LoweredArchetype): readonly Mention[] {
    const initials = [...body.paramInitials, ...body.variables.map(({ initial }) => initial)];
    return initials.flatMap((initial) => (initial === undefined ? [] : this.in(initial.value, body)));
  }

  /** A restart evaluates these again. */
  inArguments({ instance }: ModelDeclaration): readonly Mention[] {
    return (instance?.args ?? []).flatMap((each) =>
      each.kind === 'value' ? this.in(each.value, undefined) : [],
    );
  }

  /** Only a definition that the configuration or the macro's name brings in can have any. */
  inMacro({
    read,
    write,
    commit,
    restart,
    validate,
    fair,
    unsent,
    bound,
    refused,
  }: LoweredMappingMacro): readonly Mention[] {
    const bodies = [read, write, commit, restart, validate, fair, unsent, bound, refused];
    return this.inSteps(
      bodies.flatMap((steps = []) => steps),
      undefined,
    );
  }

  private inSteps(steps: readonly Step[], body: LoweredArchetype | undefined): readonly Mention[] {
    return stepsWithin(steps).flatMap((step) => {
      const update = updateAtSelf(step);
      const found = (update ?? stepExpressions(step)).flatMap((core) => this.in(core, body));
      if (step.kind === 'set') return [...found, ...this.named(step.target, body, update !== undefined)];
      if (step.kind !== 'call') return found;
      const passed = step.args.flatMap((each) => (each.kind === 'variable' ? [each.variable] : []));
      return [...found, ...passed.flatMap((symbol) => this.named(symbol, undefined))];
    });
  }

  in(core: Core, body: LoweredArchetype | undefined): readonly Mention[] {
    const found: Mention[] = [];
    const pending: CoreArgument[] = [core];
    for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
      if (node.kind === 'functionApplication' && node.function.kind === 'name' && isSelf(node.args)) {
        const { symbol } = node.function;
        if (symbol.kind !== 'translation') found.push(...this.named(symbol, body, true));
        else if (symbol.name !== 'pc') pending.push(node.function);
      } else if (node.kind === 'name' && node.symbol.kind !== 'translation')
        found.push(...this.named(node.symbol, body));
      else {
        found.push(...this.hiddenIn(node));
        pending.push(...coreChildren(node));
      }
    }
    return found;
  }

  private named(symbol: object, body: LoweredArchetype | undefined, isAtSelf = false): Mention[] {
    const variable = this.layout.bySymbol.get(symbol);
    if (variable === undefined) return [];
    if (body === undefined || ownVariable(this.layout, body, symbol) === undefined)
      return [{ variable, way: 'any' }];
    return [{ variable, way: isAtSelf ? 'self' : 'direct' }];
  }

  /** The variables that a node reads apart from its operands. */
  private hiddenIn(node: CoreArgument): readonly Mention[] {
    const read = (): readonly Mention[] => {
      const names = this.reads.of(node.kind === 'apply' ? { ...node, args: [] } : node);
      const variables = this.layout.variables.filter(({ name }) => names?.has(name) ?? true);
      return variables.map((variable) => ({ variable, way: 'any' }));
    };
    const operator = operatorUsedBy(node);
    if (operator === undefined)
      return node.kind === 'name' || (node.kind === 'primitive' && node.operator === 'ENABLED') ? read() : [];
    if (!this.inDefinitions.has(operator)) this.inDefinitions.set(operator, read());
    return this.inDefinitions.get(operator) ?? [];
  }
}

function isSelf([only, ...others]: readonly Core[]): boolean {
  return only?.kind === 'name' && only.symbol.kind === 'self' && others.length === 0;
}

/** If a step assigns only to `x[self]`, the expressions that it evaluates. */
function updateAtSelf(step: Step): readonly Core[] | undefined {
  if (step.kind !== 'set' || step.value.kind !== 'except') return undefined;
  const { base, updates } = step.value;
  const isOfTarget = base.kind === 'name' && base.symbol === step.target;
  return isOfTarget && updates.every(({ path }) => isSelf(path.slice(0, 1)))
    ? updates.flatMap(({ path, value }) => [...path, value])
    : undefined;
}
