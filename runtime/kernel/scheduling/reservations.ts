import type { Resource } from '../resource.ts';

/**
 * Holds back the steps at one label that would use one resource. It names a label and not a context, because a host may
 * start a new context for each job.
 */
export interface Reservation {
  readonly resource: Resource;
  readonly label: string | undefined;
  /** Each resumes a context that this reservation has paused. */
  readonly resumers: (() => void)[];
}

/** The reservations that hold for the contexts of one scheduler. precedence.ts makes them. */
export class Reservations {
  /** Every step asks, so this is a field. */
  isEmpty = true;
  private readonly byResource = new Map<Resource, Set<Reservation>>();

  add(reservation: Reservation): void {
    const others = this.byResource.get(reservation.resource) ?? new Set();
    this.byResource.set(reservation.resource, others.add(reservation));
    this.isEmpty = false;
  }

  lift(reservation: Reservation): void {
    const all = this.byResource.get(reservation.resource);
    all?.delete(reservation);
    if (all?.size === 0) this.byResource.delete(reservation.resource);
    this.isEmpty = this.byResource.size === 0;
    for (const resume of reservation.resumers) resume();
  }

  against(label: string | undefined, touched: readonly Resource[]): Reservation | undefined {
    for (const resource of touched)
      for (const reservation of this.byResource.get(resource) ?? [])
        if (reservation.label === label) return reservation;
    return undefined;
  }
}
