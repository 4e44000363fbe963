/**
 * A restart ends the transaction of a nested archetype, but sends no ABORT_REQ. So whatever that request would have undone
 * must not be on disk:
 *
 *     WRITE_REQ:  taken := taken + request.value
 *     ABORT_REQ:  taken := 0
 *
 * If `taken` survives, the next transaction commits the leftover. The model does the same, but only with restarts, and few
 * invariants notice it.
 *
 * The text seldom shows which statements serve which request, as in `x := IF request.tpe = COMMIT_REQ THEN ...`. So this rule
 * follows transactions through the model, and looks for an abort that gives a kept variable its earlier value again.
 */
import { blocksOf, coreNodes, hasBehaviour, stepExpressions } from '../../../compiler/internals.ts';
import type {
  LoweredArchetype,
  ModelDeclaration,
  ModelVariable,
  Section,
  Step,
} from '../../../compiler/internals.ts';
import { fieldOf, isFunctionLike, sameValue } from '../../../runtime/tla/index.ts';
import type { TlaRecord, Value } from '../../../runtime/tla/index.ts';
import { isInsideConstraints } from '../../model/index.ts';
import type { ModelStep, SlotValues, State } from '../../model/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import { isNestedChannel } from '../../model/plan/program-plan.ts';
import type { ProgramParameter } from '../../model/plan/program-plan.ts';
import { isFailureOfSpec } from '../../model/reduction/visibility.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import { outsideSearch } from '../outside-search.ts';
import { placeTextOf } from './checked-program.ts';
import type { CheckedProgram } from './checked-program.ts';
import { ControlFlow } from './control-flow.ts';
import { partsOf, usersIn } from './open-requests.ts';

const MOST_STEPS = 10_000;

/** A variable that a process changes, and that a restart leaves as it is. */
interface KeptVariable {
  readonly variable: ModelVariable;
  /** Such as `AStock.taken (stock.tla:4:50)`. */
  readonly title: string;
  readonly remedy: string;
}

export function openTransactionNotes(program: CheckedProgram): readonly Note[] {
  if (!program.builtInMacros.includes('Nested')) return [];
  const channels = program.parameters.filter(isNestedChannel);
  const declarations = new Set(channels.map(({ declaration }) => declaration));
  return [...declarations].flatMap((declaration) =>
    notesOn(
      program,
      declaration,
      channels.filter((one) => one.declaration === declaration),
    ),
  );
}

/** @param channels The arguments that the declaration maps via `Nested`. */
function notesOn(
  program: CheckedProgram,
  declaration: number,
  channels: readonly ProgramParameter[],
): readonly Note[] {
  const { body } = program.model.spec.layout.declarations[declaration] as ModelDeclaration;
  const readers = program
    .bodiesOf(declaration)
    .flatMap(({ sections }) => sections)
    .filter((section) => program.readBy(section.body, declaration).some((one) => channels.includes(one)));
  const kept = keptVariablesOf(program, declaration, body, readers);
  if (kept.length === 0) return [];

  const searches = program
    .processesOf(declaration)
    .map((process) => new AbortSearch(program, process, { channels, readers, kept }));
  const isWhole = searches.map((search) => search.run()).every(Boolean);
  const undone = kept.filter((one) => searches.some((search) => search.undone.has(one)));
  if (undone.length === 0 && !isWhole)
    return [
      note(
        'scope',
        `Only some states were searched for changes of an open transaction that ${body.name} keeps across a restart`,
      ),
    ];
  return undone.map(({ title, remedy }) =>
    note(
      'open-transaction',
      `Assumed: no restart interrupts a transaction of ${body.name}. A crash or a close keeps ${title}, and no ABORT_REQ comes to undo the transaction's changes to it. The next transaction would inherit them. Keep only committed state on disk: ${remedy}`,
    ),
  );
}

/** @param readers The sections that may read a request. */
function keptVariablesOf(
  program: CheckedProgram,
  declaration: number,
  body: LoweredArchetype,
  readers: readonly Section[],
): readonly KeptVariable[] {
  const { crashes, lowered, spec } = program.model;
  const isDurable = [
    ...(lowered.settings?.durable ?? []),
    ...(crashes?.plan.durableArchetypes ?? []),
  ].includes(body.name);
  const symbols = [...body.params.filter(({ ref }) => !ref), ...body.variables.map(({ symbol }) => symbol)];
  const locals = (isDurable ? symbols : [])
    .filter((symbol) => body.sections.some((section) => useOf(symbol, section.body) === 'needed'))
    .map((symbol) => ({
      variable: spec.layout.bySymbol.get(symbol) as ModelVariable,
      title: `${body.name}.${symbol.name} (${placeTextOf(symbol.span ?? body.span)})`,
      remedy: `do not make ${body.name} durable, and map the variables that its commits change via Persistent`,
    }));

  // A durable archetype resumes past its first labels, so those repair nothing.
  const recovery = isDurable ? [] : sectionsBefore(readers, program.bodiesOf(declaration), body);
  const recovered = recovery.flatMap((section) => program.writtenBy(section.body, declaration));
  const stored = program.parameters
    .filter(
      (one) => one.declaration === declaration && one.mapping.uses.includes('w') && !recovered.includes(one),
    )
    .filter(
      ({ model, variable }) =>
        hasBehaviour(model, 'survivesCrash') || crashes?.plan.durableVariables.has(variable) === true,
    )
    .map(({ variable, name, mapping }) => ({
      variable,
      title: `${name} (${mapping.place})`,
      remedy: `collect the changes in a local of an archetype that is not durable, and write ${name} at COMMIT_REQ`,
    }));
  return [...locals, ...stored];
}

/** The sections that an archetype may run at its start, before one that may read a request. */
function sectionsBefore(
  readers: readonly Section[],
  bodies: readonly LoweredArchetype[],
  { sections: [first] }: LoweredArchetype,
): readonly Section[] {
  const isEarly = (section: Section): boolean => !readers.includes(section);
  if (first === undefined || !isEarly(first)) return [];
  return [first, ...new ControlFlow(bodies).reachedFrom(first.body, isEarly).filter(isEarly)];
}

/**
 * Says whether the statements may need the value that a local had before them, or else always replace it. A local that no
 * section needs carries nothing across a restart, like `request` in `request := requests; if (request.tpe = ...`.
 */
function useOf(local: object, steps: readonly Step[]): 'needed' | 'replaced' | undefined {
  for (const step of steps) {
    const isRead = coreNodes(stepExpressions(step)).some(
      (node) => node.kind === 'name' && node.symbol === local,
    );
    const isPassed =
      step.kind === 'call' && step.args.some((one) => one.kind === 'variable' && one.variable === local);
    const inner = blocksOf(step).map((block) => useOf(local, block));
    if (isRead || isPassed || inner.includes('needed')) return 'needed';
    if (step.kind === 'set' && step.target === local) return 'replaced';
    if (inner.length > 0 && inner.every((use) => use === 'replaced')) return 'replaced';
  }
  return undefined;
}

/** The latest transaction of a process, on the path to some state. */
interface Transaction {
  /** The state before it began. */
  readonly start: SlotValues;
  /** The kept variables that the process has changed for its reads, writes and vote. */
  readonly changed: readonly KeptVariable[];
  readonly isAborting: boolean;
  /** False while the process does other work between two requests. */
  readonly isServed: boolean;
}

interface Subject {
  readonly channels: readonly ProgramParameter[];
  readonly readers: readonly Section[];
  readonly kept: readonly KeptVariable[];
}

/** A breadth-first search without crashes, for the kept variables that an abort of one process restores. */
class AbortSearch {
  readonly undone = new Set<KeptVariable>();
  private readonly model: CheckedProgram['model'];
  private readonly process: number;
  private readonly readers: readonly Section[];
  private readonly channelSlots: readonly number[];
  private readonly keptSlots: ReadonlyMap<KeptVariable, number>;

  constructor({ model }: CheckedProgram, process: number, { channels, readers, kept }: Subject) {
    this.model = model;
    this.process = process;
    this.readers = readers;
    const slotOf = ({ name }: ModelVariable): number =>
      model.slots.findIndex((slot) => slot.variable === name && (slot.process ?? process) === process);
    this.channelSlots = channels.map(({ variable }) => slotOf(variable));
    this.keptSlots = new Map(kept.map((one) => [one, slotOf(one.variable)]));
  }

  /** True if it has seen all states. Other processes could use up its budget, so it first leaves them out. */
  run(): boolean {
    const search = (): boolean => {
      this.search(({ process }) => process === this.process);
      return this.search(() => true);
    };
    try {
      return outsideSearch(this.model, search) ?? false;
    } catch (error) {
      // With a VIEW or a SYMMETRY, this search may meet states that the check has not.
      if (!isFailureOfSpec(error)) throw error;
      return false;
    }
  }

  private search(isWanted: (step: ModelStep) => boolean): boolean {
    const { model } = this;
    const found = new Map<string, readonly [State, Transaction | undefined]>();
    let generated = 0;
    model.initialStates((state) => {
      generated += 1;
      if (found.size < MOST_STEPS / 10) found.set(state.join(), [state.slice(), undefined]);
    });
    const hasAllStarts = generated <= MOST_STEPS / 10;
    generated = 0;
    // Iterating over a Map also visits the entries added on the way.
    for (const [state, transaction] of found.values()) {
      if (generated >= MOST_STEPS) return false;
      const before = model.valuesOf(state).slice();
      const moves: (readonly [State, ModelStep])[] = [];
      model.successors(state, (next, step) => moves.push([next.slice(), model.steps[step] as ModelStep]));
      generated += moves.length;
      for (const [next, step] of moves) {
        if (step.fault !== undefined || !isWanted(step)) continue;
        const later =
          step.process === this.process
            ? this.follow(transaction, step, before, model.valuesOf(next))
            : transaction;
        const key = next.join();
        if (!found.has(key) && isInsideConstraints(model, state, next)) found.set(key, [next, later]);
      }
    }
    return hasAllStarts;
  }

  /** Notes what a step of the process undoes, and gives the transaction after it. */
  private follow(
    earlier: Transaction | undefined,
    step: ModelStep,
    before: SlotValues,
    after: SlotValues,
  ): Transaction | undefined {
    const transaction = this.transactionOf(earlier, step, before, after);
    if (transaction?.isServed !== true) return transaction;
    const changed = new Set(transaction.changed);
    for (const [kept, slot] of this.keptSlots) {
      const [start, old, now] = [transaction.start, before, after].map((values) => values[slot]) as [
        Value,
        Value,
        Value,
      ];
      if (sameValue(old, now)) continue;
      if (!transaction.isAborting) changed.add(kept);
      else if (changed.has(kept) && restores(start, old, now)) this.undone.add(kept);
    }
    return { ...transaction, changed: [...changed] };
  }

  /** The transaction to which a step of the process belongs. */
  private transactionOf(
    earlier: Transaction | undefined,
    { span }: ModelStep,
    before: SlotValues,
    after: SlotValues,
  ): Transaction | undefined {
    const [olds, news] = [before, after].map((values) =>
      this.channelSlots.flatMap((slot) => usersIn(values[slot] as Value)),
    ) as [TlaRecord[], TlaRecord[]];
    const position = olds.findIndex((old, at) => hasAdvanced(old, news[at] as TlaRecord));
    const old = olds[position];
    const now = news[position];
    if (old === undefined || now === undefined) {
      const isOtherWork = this.readers.some((section) => section.span === span);
      return isOtherWork ? earlier && { ...earlier, isServed: false } : earlier;
    }
    // A process that only writes the answers first sees a transaction when its first request is open already.
    const isFirst = isIdle(old) && (askedTagOf(old) === undefined || this.readers.length === 0);
    if (isFirst) return { start: before, changed: [], isAborting: false, isServed: true };
    const hasAborted =
      isIdle(now) && !isIdle(old) && sameValue(fieldOf(old, 'committed'), fieldOf(now, 'committed'));
    return (
      earlier && { ...earlier, isAborting: hasAborted || askedTagOf(now) === 'abort_req', isServed: true }
    );
  }
}

/** True if a request was read or answered between these states of a `NewNested`. */
function hasAdvanced(before: TlaRecord, after: TlaRecord): boolean {
  return ['left', 'status', 'asked'].some(
    (field) => !sameValue(fieldOf(before, field), fieldOf(after, field)),
  );
}

function isIdle(users: TlaRecord): boolean {
  return fieldOf(users, 'status') === 'idle';
}

function askedTagOf(users: TlaRecord): Value | undefined {
  const [request] = partsOf(fieldOf(users, 'asked'));
  return request === undefined ? undefined : fieldOf(request, 'tpe');
}

/** True if the change from `before` to `after` gives the value, or a field or an element of it, what it had at `start`. */
function restores(start: Value, before: Value, after: Value): boolean {
  if (sameValue(before, after)) return false;
  if (sameValue(start, after)) return true;
  if (!isFunctionLike(start) || !isFunctionLike(after)) return false;
  return elementsOf(before, 1).some(([[key], old]) => {
    const first = start.get(key as Value);
    const now = after.get(key as Value);
    return first === undefined || now === undefined ? first === now : restores(first, old, now);
  });
}
