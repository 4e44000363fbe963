/**
 * Finds the variables that are dead at each label: on every path from there, they are written before they are read.
 * Only a variable that one body names directly, and nothing else mentions, can be dead.
 */
import type {
  JumpTarget,
  LoweredArchetype,
  ModelLayout,
  ModelVariable,
  Step,
} from '../../../compiler/internals.ts';
import { stepExpressions } from '../../../compiler/internals.ts';
import type { ModelParts } from '../model-parts.ts';
import type { Mentions } from './mentions.ts';

type Variables = ReadonlySet<ModelVariable>;

/** For each body, by label. A body that can reach "Done" has an entry for that too. */
export type DeadVariables = ReadonlyMap<LoweredArchetype, ReadonlyMap<string, readonly ModelVariable[]>>;

export function deadVariables(parts: ModelParts, mentions: Mentions): DeadVariables {
  const owners = ownersOf(parts, mentions);
  const dead = new Map<LoweredArchetype, ReadonlyMap<string, readonly ModelVariable[]>>();
  for (const body of bodiesOf(parts.layout)) {
    const own = [...owners].flatMap(([variable, owner]) => (owner === body ? [variable] : []));
    if (own.length === 0) continue;
    const live = new Liveness(parts.layout, mentions, body).atLabels();
    dead.set(body, new Map([...live].map(([label, set]) => [label, own.filter((each) => !set.has(each))])));
  }
  return dead;
}

function bodiesOf({ declarations, procedures }: ModelLayout): ReadonlySet<LoweredArchetype> {
  return new Set([...declarations.map(({ body }) => body), ...procedures]);
}

/** The variables that can be dead, each with the only body that uses it. */
function ownersOf(
  { layout, population, restarts }: ModelParts,
  mentions: Mentions,
): ReadonlyMap<ModelVariable, LoweredArchetype> {
  const owners = new Map<ModelVariable, LoweredArchetype>();
  const variableOf = (symbol: object): ModelVariable => layout.bySymbol.get(symbol) as ModelVariable;
  const shared: ModelVariable[] = [];
  const globals = new Set(layout.globals.map(({ symbol }) => variableOf(symbol)));
  for (const body of bodiesOf(layout)) {
    const isProcedure = layout.procedures.includes(body);
    const params = body.params.filter(({ ref }) => !ref).map(variableOf);
    for (const variable of [...params, ...body.variables.map(({ symbol }) => variableOf(symbol))])
      owners.set(variable, body);
    // A call or a restart sets the parameters before it evaluates the initial values.
    if (isProcedure || restarts !== undefined)
      for (const { variable } of mentions.inInitialValues(body))
        if (!params.includes(variable)) shared.push(variable);
  }
  for (const body of bodiesOf(layout)) {
    const runners = population.places.filter(
      ({ declaration }) => layout.declarations[declaration]?.body === body,
    );
    for (const { variable, way } of mentions.inBody(body)) {
      if (globals.has(variable) && !owners.has(variable) && runners.length === 1) owners.set(variable, body);
      if (way === 'any' || owners.get(variable) !== body) shared.push(variable);
    }
  }
  for (const { instance } of layout.declarations)
    for (const argument of instance?.args ?? [])
      if (argument.kind === 'variable') shared.push(variableOf(argument.variable));
  if (restarts !== undefined)
    for (const { variable } of layout.declarations.flatMap((each) => mentions.inArguments(each)))
      shared.push(variable);
  // Calls save the variables of procedures on the stack.
  const isStackRead = layout.stack !== undefined && shared.includes(layout.stack);
  for (const variable of shared) owners.delete(variable);
  for (const [variable, body] of owners)
    if (isStackRead && layout.procedures.includes(body)) owners.delete(variable);
  return owners;
}

/** The usual backward analysis. A call continues at its return label, because no callee can use these variables. */
class Liveness {
  private readonly layout: ModelLayout;
  private readonly mentions: Mentions;
  private readonly body: LoweredArchetype;
  private readonly live = new Map<string, Variables>();
  private readonly reads = new Map<Step, readonly ModelVariable[]>();

  constructor(layout: ModelLayout, mentions: Mentions, body: LoweredArchetype) {
    this.layout = layout;
    this.mentions = mentions;
    this.body = body;
  }

  atLabels(): ReadonlyMap<string, Variables> {
    const { live, body } = this;
    for (let isGrowing = true; isGrowing;) {
      isGrowing = false;
      for (const { label, body: steps } of body.sections.toReversed()) {
        const found = this.before(steps, new Set());
        isGrowing ||= found.size > (live.get(label)?.size ?? 0);
        live.set(label, found);
      }
    }
    return live;
  }

  private before(steps: readonly Step[], after: Variables): Variables {
    return steps.reduceRight((live, step) => {
      const past = this.past(step, live);
      const read = this.readBy(step);
      return past === live && read.every((each) => live.has(each)) ? live : new Set([...past, ...read]);
    }, after);
  }

  /** The variables that are live before a step, apart from those that its own expressions read. */
  private past(step: Step, after: Variables): Iterable<ModelVariable> {
    switch (step.kind) {
      case 'set':
        return [...after].filter((variable) => variable !== this.layout.bySymbol.get(step.target));
      case 'if':
        if (step.condition.kind === 'boolean' && step.condition.value) return this.before(step.then, after);
        return [...this.before(step.then, after), ...this.before(step.else, after)];
      case 'either':
        return step.branches.flatMap((branch) => [...this.before(branch, after)]);
      case 'bind':
      case 'choose':
        return this.before(step.body, after);
      case 'jump':
        return this.at(step.target);
      case 'call':
        // The tail call of pcal.trans leaves the parameters to an outer activation.
        return step.returnTo === undefined
          ? this.body.params.flatMap((symbol) => this.layout.bySymbol.get(symbol) ?? [])
          : this.at(step.returnTo);
      case 'return':
        return [];
      default:
        return after;
    }
  }

  private at(target: JumpTarget): Iterable<ModelVariable> {
    if (target.kind === 'done' && !this.layout.procedures.includes(this.body))
      this.live.set('Done', new Set());
    return target.kind === 'section' ? (this.live.get(target.label) ?? []) : [];
  }

  private readBy(step: Step): readonly ModelVariable[] {
    const read =
      this.reads.get(step) ??
      stepExpressions(step).flatMap((core) =>
        this.mentions.in(core, this.body).map(({ variable }) => variable),
      );
    this.reads.set(step, read);
    return read;
  }
}
