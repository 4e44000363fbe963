/** An amount of memory that all connections share. */
export interface Budget {
  readonly limitBytes: number;
  /** Each connection may hold this much, even if the others have used up the limit. */
  readonly allowanceBytes: number;
  usedBytes: number;
}

/** The part of a budget that one connection holds. */
export class Share {
  bytes = 0;
  private readonly budget: Budget;

  constructor(budget: Budget) {
    this.budget = budget;
  }

  /**
   * A connection may hold only as much as it leaves free. So one connection gets half of the limit, a second one a quarter,
   * and a light one still fits after the heavy ones have been stopped.
   */
  fits(bytes: number, limitBytes = this.budget.limitBytes): boolean {
    const freeBytes = limitBytes - this.budget.usedBytes - bytes;
    return this.bytes + bytes <= Math.max(freeBytes, this.budget.allowanceBytes);
  }

  /** A negative number returns memory. */
  add(bytes: number): void {
    this.bytes += bytes;
    this.budget.usedBytes += bytes;
  }
}
