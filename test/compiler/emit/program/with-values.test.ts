/** `with (x = e)` names the value that e has at that point, although the generated code may evaluate it later. */
import { expect, it } from 'vitest';
import { toValue } from '../../../../runtime/index.ts';
import { checked } from '../../../checker/checked.ts';
import { load, run, spec } from '../harness.ts';

const tla = String.raw;

it.each([
  tla`with (total = Sum([k \in 1..2 |-> bal[k]])) { bal[1] := 0; bal[2] := 0; paid := total }`,
  tla`with (all = {bal[k] : k \in 1..2}) { bal[1] := 0; paid := IF all = {30, 12} THEN 42 ELSE 0 }`,
  tla`with (total = LET Get(k) == bal[k] IN Get(1) + Get(2)) { bal[1] := 0; paid := total }`,
  tla`with (old = [k \in 1..2 |-> bal[k]], total = Sum(old)) { bal[1] := 0; paid := total }`,
  tla`with (total = Sum([k \in 1..2 |-> bal[k]])) { if (paid = 0) { bal[1] := 0 }; paid := total }`,
  tla`with (old = LET f[k \in 1..2] == bal[k] IN f) { bal[1] := 0; paid := Sum(old) }`,
  tla`kept := LET f[k \in 1..2] == bal[k] IN f; bal[1] := 0; paid := Sum(kept)`,
  tla`with (unused = Sum([k \in 2..3 |-> bal[k]])) { bal[1] := 0; paid := IF paid = 0 THEN 42 ELSE unused }`,
])('%s pays 42', async (statements) => {
  const text = spec(
    `archetype A(ref bal[_], ref paid) variables kept; { sweep: ${statements} }
    variables money = <<30, 12>>, payment = 0;
    process (P = 1) == instance A(ref money[_], ref payment);`,
    { before: 'Sum(f) == f[1] + f[2]', after: 'Paid == pc[1] = "Done" => payment = 42' },
  );
  const { refs, error } = await run(load(text), 'A', { refs: { bal: toValue([30, 12]), paid: 0 } });
  expect([error, refs['paid']]).toEqual([undefined, 42]);
  expect((await checked(text, 'INVARIANT Paid')).result).toBe('ok');
});
