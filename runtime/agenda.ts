/** An entry of an `Agenda`. */
export class Appointment {
  readonly dueMilliseconds: number;
  readonly action: () => void;
  readonly serial: number;
  /** The position in the heap, or -1 once it has left. */
  slot = -1;
  private readonly agenda: Agenda;

  constructor(agenda: Agenda, dueMilliseconds: number, serial: number, action: () => void) {
    this.agenda = agenda;
    this.dueMilliseconds = dueMilliseconds;
    this.serial = serial;
    this.action = action;
  }

  cancel(): void {
    this.agenda.remove(this);
  }

  precedes(other: Appointment): boolean {
    return (this.dueMilliseconds - other.dueMilliseconds || this.serial - other.serial) < 0;
  }
}

/** Actions in the order of their times. Those with the same time keep the order in which they were added. */
export class Agenda {
  private serial = 0;
  private readonly heap: Appointment[] = [];
  private readonly onEmpty: (() => void) | undefined;

  /** @param onEmpty Called when the last entry has left. */
  constructor(onEmpty?: () => void) {
    this.onEmpty = onEmpty;
  }

  get first(): Appointment | undefined {
    return this.heap[0];
  }

  /** An action for `Infinity` is never listed. */
  add(dueMilliseconds: number, action: () => void): Appointment {
    const entry = new Appointment(this, dueMilliseconds, (this.serial += 1), action);
    if (dueMilliseconds < Infinity) this.place(entry, this.heap.length);
    return entry;
  }

  remove(entry: Appointment): void {
    const { slot } = entry;
    if (slot < 0) return;
    entry.slot = -1;
    const last = this.heap.pop() as Appointment;
    if (last !== entry) this.place(last, slot);
    else if (slot === 0) this.onEmpty?.();
  }

  /** Moves the vacant slot up or down to where `entry` belongs. */
  private place(entry: Appointment, vacant: number): void {
    const { heap } = this;
    let slot = vacant;
    const fillFrom = (other: number): void => {
      (heap[slot] = heap[other] as Appointment).slot = slot;
      slot = other;
    };
    while (slot > 0 && entry.precedes(heap[(slot - 1) >> 1] as Appointment)) fillFrom((slot - 1) >> 1);
    for (let child = 2 * slot + 1; child < heap.length; child = 2 * slot + 1) {
      if (heap[child + 1]?.precedes(heap[child] as Appointment) === true) child += 1;
      if (entry.precedes(heap[child] as Appointment)) break;
      fillFrom(child);
    }
    heap[slot] = entry;
    entry.slot = slot;
  }
}
