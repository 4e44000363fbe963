/**
 * A transaction is *cut* if its session ends, or someone else cancels its statement. One cut says nothing about the
 * statements, but an instance whose SQL ends its session every time must be parked. The counts outlive all sessions.
 */

/** A cut counts twice if our other sessions have survived, since an outage does not explain it then. */
const weights = { alone: 2, 'with all sessions': 1 };
const parkingWeight = 6;
const mostAuthors = 10_000;

/** By the key of a change, the cuts of that author since its last commit. */
export class CutCounts {
  private readonly byKey = new Map<string, { readonly weight: number; readonly reason: string }>();

  has(key: string): boolean {
    return this.byKey.has(key);
  }

  note(key: string, how: keyof typeof weights, reason: string): void {
    if (this.byKey.size === mostAuthors) this.byKey.clear();
    this.byKey.set(key, { weight: (this.byKey.get(key)?.weight ?? 0) + weights[how], reason });
  }

  forget(key: string): void {
    this.byKey.delete(key);
  }

  /** If the author has been cut off too often, returns the last reason, and starts its count anew. */
  takeVerdict(key: string): string | undefined {
    const { weight = 0, reason } = this.byKey.get(key) ?? {};
    if (weight < parkingWeight) return undefined;
    this.forget(key);
    return reason;
  }
}
