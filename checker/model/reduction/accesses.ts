import type { ModelDeclaration, ModelVariable } from '../../../compiler/internals.ts';
import { slotOf } from '../../../compiler/internals.ts';
import type { TlaTuple, Value } from '../../../runtime/tla/index.ts';
import { TlaRecord, elements, fieldOf, isModelValue, sameValue } from '../../../runtime/tla/index.ts';
import type { ExecutableModel } from '../executable-model.ts';
import { ownersAmong } from '../machine/machine.ts';
import type { MappedAccess } from '../machine/reference.ts';
import type { State } from '../model.ts';
import type { Ledger } from './ledger.ts';
import { Access } from './ledger.ts';
import type { Mailbox } from './mailboxes.ts';
import type { ReductionPlan } from './plan.ts';

/** The use that a step makes of mailboxes. */
export interface MailboxUses {
  /** By part, in order. */
  readonly accesses: Map<number, Access[]>;
  /** The parts of those that were empty or full. Another process could give the step more outcomes. */
  readonly awaited: Set<number>;
}

/**
 * Tells the ledger what processes use. Whatever code names or touches counts as read. Writes show in the successors,
 * except those to mailboxes and to a process's own variables.
 */
export class Accesses {
  private readonly model: ExecutableModel;
  private readonly ledger: Ledger;
  /** By slot. */
  private readonly mailboxes: (Mailbox | undefined)[];
  /** The parts whose writes show in the successors. */
  private readonly compared: readonly number[];
  /** By slot and key. */
  private readonly parts: readonly Map<Value | undefined, readonly number[]>[];
  /** The access whose mapping macro is running. */
  private mapped: MappedAccess | undefined;
  private readonly leave = (): void => (this.mapped = undefined);
  private uses: MailboxUses | undefined;

  /** Notes the named variables now, and the accesses through references when the model makes them. */
  constructor(model: ExecutableModel, plan: ReductionPlan, ledger: Ledger) {
    const { layout, population } = model.parts;
    const { rows, machine } = model.engine;
    this.model = model;
    this.ledger = ledger;
    this.mailboxes = model.slots.map(() => undefined);
    for (const [variable, mailbox] of plan.mailboxes) this.mailboxes[slotOf(variable, 0)] = mailbox;
    this.parts = model.slots.map(() => new Map());
    this.compared = model.slots.flatMap(({ process }, slot) =>
      process === undefined && this.mailboxes[slot] === undefined ? rows.partsOf(slot) : [],
    );
    model.slots.forEach(({ process }, slot) => {
      if (process !== undefined) this.note(process, rows.partsOf(slot), Access.write);
    });
    this.noteMentions(plan);
    const processes: number[] = [];
    population.places.forEach(({ base }, process) => (processes[base] = process));
    machine.onTouch = (base, slot, key) => {
      if (slot < layout.sharedSize) this.touch(processes[base] as number, slot, key);
    };
    if (plan.mailboxes.size > 0) machine.onMapped = (access) => this.enter(access);
  }

  noteWrites(process: number, before: State, after: State): void {
    const { compared } = this;
    for (let index = 0; index < compared.length; index += 1) {
      const part = compared[index] as number;
      if (after[part] !== before[part]) this.ledger.note(process, part, Access.write);
    }
  }

  during(trial: () => void): MailboxUses {
    const uses: MailboxUses = { accesses: new Map(), awaited: new Set() };
    this.uses = uses;
    try {
      trial();
      return uses;
    } finally {
      this.uses = this.mapped = undefined;
    }
  }

  private noteMentions({ mentions }: ReductionPlan): void {
    const { model } = this;
    const { layout, population } = model.parts;
    const ofProcedures = layout.procedures.flatMap((body) => [
      ...mentions.inBody(body),
      ...mentions.inInitialValues(body),
    ]);
    population.places.forEach(({ declaration, base, self }, process) => {
      const { body } = layout.declarations[declaration] as ModelDeclaration;
      for (const { variable, way } of [...mentions.inBody(body), ...ofProcedures]) {
        const key = way === 'self' && variable.place.kind === 'shared' ? self : undefined;
        const parts = way === 'any' ? partsOf(model, variable) : this.partsAt(slotOf(variable, base), key);
        this.note(process, parts, Access.read);
      }
    });
  }

  private touch(process: number, slot: number, key: Value | undefined): void {
    const parts = this.partsAt(slot, key);
    const mailbox = this.mailboxes[slot];
    if (mailbox === undefined) return this.note(process, parts, Access.read);
    const access = kindOf(mailbox, this.mapped);
    this.note(process, parts, access);
    if (this.uses === undefined) return;
    const { accesses } = this.uses;
    for (const part of parts) accesses.set(part, [...new Set(accesses.get(part)).add(access)]);
  }

  private enter(access: MappedAccess): (isDone: boolean) => void {
    const { uses } = this;
    const mailbox = this.mailboxes[access.slot];
    this.mapped = access;
    if (uses === undefined || mailbox === undefined) return this.leave;
    const isLost = mailbox.discipline === 'relaxed' && access.isWrite && isFull(access);
    return (isDone) => {
      if (isLost || !isDone)
        for (const part of this.partsAt(access.slot, access.indices[0])) uses.awaited.add(part);
      this.leave();
    };
  }

  private note(process: number, parts: readonly number[], access: Access): void {
    for (let index = 0; index < parts.length; index += 1)
      this.ledger.note(process, parts[index] as number, access);
  }

  private partsAt(slot: number, key: Value | undefined): readonly number[] {
    const { rows } = this.model.engine;
    const known = this.parts[slot] as Map<Value | undefined, readonly number[]>;
    let parts = known.get(key);
    if (parts !== undefined) return parts;
    parts = rows.partsAt(slot, key);
    // Other objects would fill the map with equal keys.
    if (typeof key !== 'object' || isModelValue(key)) known.set(key, parts);
    return parts;
  }
}

/** Any use of a mailbox but through its own macro counts as a write. */
function kindOf({ macro, arity, discipline }: Mailbox, access: MappedAccess | undefined): Access {
  if (access?.macro !== macro || access.indices.length !== arity) return Access.write;
  if (discipline === 'queue') return access.isWrite ? Access.enqueue : Access.dequeue;
  return access.isWrite ? Access.post : Access.pick;
}

/** True if a relaxed mailbox has no room for the writer. */
function isFull({ target, machine }: MappedAccess): boolean {
  const mailbox = target.get(machine);
  const capacity = mailbox instanceof TlaRecord ? mailbox.get('capacity') : undefined;
  if (capacity === undefined) return false;
  const own = elements(fieldOf(mailbox, 'unread')).find((each) =>
    sameValue(fieldOf(each, 'from'), machine.self),
  );
  const sent = own === undefined ? 0 : (fieldOf(own, 'messages') as TlaTuple).length;
  return sent >= (capacity as number);
}

/** The parts of a variable, of all processes that have it. */
export function partsOf({ parts, engine }: ExecutableModel, variable: ModelVariable): readonly number[] {
  const { place } = variable;
  const owned = place.kind === 'shared' ? [place] : ownersAmong(variable, parts.population.places);
  return owned.flatMap(({ slot }) => engine.rows.partsOf(slot));
}
