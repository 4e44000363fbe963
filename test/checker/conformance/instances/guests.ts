/** Written logs of instances that can share each kind of variable. */
import { validateRun } from '../../../../checker/index.ts';
import type { ConformanceReport, ValidationOptions } from '../../../../checker/index.ts';
import { specOf } from '../mail.ts';
import { recordings } from '../recordings.ts';
import type { Recorded } from '../recordings.ts';

const text = `---- MODULE guests ----
EXTENDS Naturals, Resources
CONSTANT Ids
(* --mpcal guests {
  mapping macro Dispenser {
    read { with (next = $variable) { $variable := next + 1; yield next } }
    write { yield $value }
  }
  archetype AGuest(ref ticket, ref total, ref cell[_], ref out) variables n = 0; {
    act: while (TRUE) {
      either { await ticket > 0 } or { total := total + 1 } or { await total >= 0 }
      or with (i \\in {0, 1, self}) { cell[i] := cell[i] + 1 } or { n := n + 1; out := n }
    }
  }
  variables tickets = 1, sum = 0, cells = [i \\in Ids \\cup {0} |-> 0], shown = <<>>;
  process (Guest \\in Ids) == instance AGuest(ref tickets, ref sum, ref cells[_], ref shown)
    mapping tickets via Dispenser mapping sum via Persistent mapping shown via OutputChannel;
} *)
FewCounts == \\A id \\in Ids : n[id] < 4
OneUse == [][\\A id \\in Ids : cells'[id] < 2]_cells
====`;

const spec = specOf('guests', text, 'CONSTANT Ids = {1, 2} INVARIANT FewCounts PROPERTY OneUse');

/** A stay such as `1@a_s1`, on the node `a`. It starts its instance, unless the header has `after`. */
export function stay(name: string, lines: Recorded['lines'], header: object = {}): Recorded {
  const shared = ['ticket', 'total', 'cell', 'out'].map((parameter) => `AGuest.${parameter}`);
  const usual = { node: /@(.)/.exec(name)?.[1], durable: true, instance: true, shared };
  return {
    of: `AGuest(${name.replace('@', ')@')}`,
    header: { ...usual, fresh: !('after' in header), ...header },
    lines,
  };
}

export const act = (accesses: string): string => `act -> act: ${accesses} | held`;
export const count = (n: number): string => act(`write out = ${n}`);
export const raise = (variable: string, from: number): string =>
  act(`read ${variable} = ${from}; write ${variable} = ${from + 1}`);

export function judged(stays: readonly Recorded[], options: ValidationOptions = {}): ConformanceReport {
  return validateRun(spec, recordings(stays), { strict: true, ...options });
}
