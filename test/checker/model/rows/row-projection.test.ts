import { expect, it, vi } from 'vitest';
import { RowProjection } from '../../../../checker/model/rows/index.ts';
import { explore, modelOf, pluscal } from '../specs.ts';

const spec = pluscal(
  String.raw`variables seen = [p \in Procs |-> 0], sent = {}, steps = 0;
process P \in Procs variables mine = 0, spare = 0; begin
  work: while seen[self] < 2 do
    with n \in 0..1 do mine := n; spare := spare + n; sent := sent \cup {<<self, seen[self]>>} end with;
    seen[self] := seen[self] + 1; steps := steps + mine;
  end while
end process;`,
  `Swaps == Permutations(Procs)
Listed == <<pc, <<seen, mine>>, sent>>
Computed == <<Listed, 0>>`,
  'CONSTANT Procs',
);

it.each(['', 'SYMMETRY Swaps'])(
  'a view that lists variables merges the same states as its value: %s',
  (more) => {
    const distinct = (view: string): number =>
      explore(modelOf({ spec, config: `SPECIFICATION Spec CONSTANT Procs = {a, b, c} ${more} ${view}` }))
        .distinct;
    const project = vi.spyOn(RowProjection.prototype, 'of');
    const whole = distinct('');
    const computed = distinct('VIEW Computed');
    expect(project).not.toHaveBeenCalled();
    expect(distinct('VIEW Listed')).toBe(computed);
    expect(project).toHaveBeenCalled();
    expect(computed).toBeLessThan(whole);
    project.mockRestore();
  },
);
