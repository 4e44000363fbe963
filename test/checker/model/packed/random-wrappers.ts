import type { Draw, RandomSpec } from '../rows/random-algorithms.ts';
import { randomSpec } from '../rows/random-algorithms.ts';

/** `$` is a further action. */
const forms =
  String.raw`Next; Next; \E k \in ProcSet : p(k); p(First); a(First) \/ b(First); ($) \/ ($); <<$>>_<<f, pc>>; [$]_vars
  ($) /\ Act0; n < 2 /\ ($); n' \in 0..1 /\ ($); ($) /\ ($); IF ENABLED ($) THEN ($) ELSE ($); ($) /\ ~p(First)
  n' = (n + 1) % 3 /\ UNCHANGED <<f, g, nest, box, log, bag, own, pc>>; Init' /\ n = 1; UNCHANGED vars
  Cardinality({k \in ProcSet : ENABLED p(k)}) = 1 /\ ($); \A k \in {First} : p(k)`.split(/; |\n +/);

/** A random algorithm whose steps stand within other actions and formulas. Half of these have a history variable. */
export function randomWrapper(draw: Draw): RandomSpec {
  const { spec, config } = randomSpec(draw);
  const action = (depth: number): string =>
    (forms[draw(depth === 0 ? 5 : forms.length)] as string).replace(/\$/g, () => action(depth - 1));
  const hasHistory = draw(2) === 0;
  const histories = ["past' = n'", "past' = (past + 1) % 2", 'UNCHANGED past', "past' \\in {n, 0}"];
  const disjunct = (): string => {
    const parts = [`(${action(2)})`, ...(hasHistory ? [histories[draw(histories.length)] as string] : [])];
    return `(${(draw(4) === 0 ? parts.reverse() : parts).join(' /\\ ')})`;
  };
  const definitions = String.raw`${hasHistory ? 'VARIABLE past' : ''}
First == CHOOSE k \in ProcSet : TRUE
Wrapped == Init ${hasHistory ? '/\\ past = 0' : ''} /\ [][${disjunct()} \/ ${disjunct()}]_vars
Possible == ENABLED (${action(2)})
Taken == ${action(2)}
====`;
  return {
    spec: spec.replace('====', () => definitions),
    config: `${config.replace('SPECIFICATION Spec', 'SPECIFICATION Wrapped')}\nINVARIANT Possible ACTION_CONSTRAINT Taken`,
  };
}
