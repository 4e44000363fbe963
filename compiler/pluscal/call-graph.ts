/**
 * Finds the tail calls that PlusCal's own stack would get wrong. pcal.trans has one variable for each parameter, and a tail call
 * of another procedure does not restore the caller's. That does no harm unless the caller is entered again while the old values
 * are still needed.
 */

/** A call between two bodies of the PlusCal form, which are given by their names. */
export interface Call {
  readonly caller: string;
  readonly callee: string;
  readonly isTail: boolean;
  /** True if an argument is a reference to a value parameter of the caller. */
  readonly lendsParameter: boolean;
}

export class CallGraph {
  private readonly byCaller = new Map<string, Call[]>();

  add(call: Call): void {
    this.byCaller.set(call.caller, [...this.callsBy(call.caller), call]);
  }

  /** True if a tail call of this procedure may lose values of its parameters that are read later. */
  losesParametersOf(procedure: string): boolean {
    const calls = this.callsBy(procedure);
    const comesBack = ({ callee }: Call): boolean => this.reachedFrom(callee).has(procedure);
    const leaving = calls.filter(({ isTail, callee }) => isTail && callee !== procedure);
    const waitsForItself = calls.some((call) => !call.isTail && comesBack(call));
    return leaving.some((call) => waitsForItself || (call.lendsParameter && comesBack(call)));
  }

  private callsBy(caller: string): readonly Call[] {
    return this.byCaller.get(caller) ?? [];
  }

  /** `start`, and all procedures that it calls, directly or not. */
  private reachedFrom(start: string): ReadonlySet<string> {
    const reached = new Set([start]);
    for (const caller of reached) for (const { callee } of this.callsBy(caller)) reached.add(callee);
    return reached;
  }
}
