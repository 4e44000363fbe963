/** Parts of a spec that the constants switch off have no effect on the verdict. */
import { describe, expect, it } from 'vitest';
import type { CheckReport } from '../../checker/index.ts';
import { checked } from './checked.ts';

const tla = String.raw;

function check(
  body: string,
  config: string,
  options: Parameters<typeof checked>[2] = {},
): Promise<CheckReport> {
  const text = `---- MODULE Spec ----\nEXTENDS Naturals, TLC, Randomization\nCONSTANT On\n${body}\n====`;
  return checked(text, `CHECK_DEADLOCK FALSE ${config}`, options);
}

describe('a random operator behind a constant', () => {
  const plain = (next: string, more = '', init = 'x = 1'): string =>
    `VARIABLE x\n${more}\nInit == ${init}\nNext == ${next}`;
  const algorithm = (body: string, before = ''): string =>
    `(* --algorithm A { variables x = 1; ${before} { ${body} } } *)`;
  const draw = 'RandomElement(1..3)';

  it.each([
    ['CASE', plain(tla`x' = CASE ~On -> 2 [] OTHER -> ${draw}`)],
    ['a conjunct', plain(tla`x' = 2 \/ (x > 0 /\ On /\ x' = ${draw})`)],
    ['a mixed condition', plain(tla`x' = IF x > 0 /\ On THEN ${draw} ELSE 2`)],
    ['an implication', plain(tla`x' = 2 /\ (On => ${draw} > 0)`)],
    ['an empty range', plain(tla`x' = 2 \/ \E i \in {j \in 1..2 : On} : x' = ${draw}`)],
    [
      'an argument',
      plain(tla`x' \in Some(On, 1..3)`, 'Some(few, S) == IF few THEN RandomSubset(1, S) ELSE S'),
    ],
    ['a LET', plain(tla`LET r == ${draw} few == On IN x' = IF few THEN r ELSE 2`)],
    [
      'a constant definition',
      plain(tla`x' \in Faces`, 'Faces == IF On THEN RandomSubset(1, 1..3) ELSE 1..3'),
    ],
    ['the use of a constant definition', plain(tla`x' = IF On THEN Face ELSE 2`, `Face == ${draw}`)],
    [
      'a definition that uses a drawn one',
      plain(tla`x' = Other`, `Face == ${draw}\nOther == IF On THEN Face ELSE 2`),
    ],
    ['Init', plain("x' = x", '', `x = IF On THEN ${draw} ELSE 2`)],
    ['an if statement', algorithm(`a: if (On) { x := ${draw} } else { x := 2 }`)],
    ['an await', algorithm(`a: either { await On; x := ${draw} } or { x := 2 }`)],
    ['a label', algorithm(`a: while (On) { b: x := ${draw}; goto Done }`)],
    ['a call', algorithm('a: if (On) { call Roll() }', `procedure Roll() { r: x := ${draw}; return }`)],
  ])('in %s counts only if the constant is TRUE', async (_, body) => {
    expect((await check(body, 'CONSTANT On = FALSE')).result).toBe('ok');
    const outcome = await check(body, 'CONSTANT On = TRUE').then(({ message }) => message, String);
    expect(outcome).toMatch(/draws at random|drawn at random/);
  });

  it.each([
    ['after a TRUE disjunct of an action', plain(tla`x' = 2 /\ (~On \/ x' = ${draw})`)],
    ['behind a variable', plain(tla`x' = IF x = 9 THEN ${draw} ELSE 2`)],
    ['in one of two calls', plain(tla`x' = Pick(On) + Pick(~On)`, `Pick(few) == IF few THEN ${draw} ELSE 1`)],
    [
      'at a label that Init can start from',
      tla`${algorithm(`a: if (On) { b: x := ${draw} }`)}` +
        tla`
      Start == x = 1 /\ pc \in {"a", "b"}`,
    ],
  ])('%s is still refused', async (_, body) => {
    const config = body.includes('Start') ? 'INIT Start NEXT Next' : '';
    await expect(check(body, `CONSTANT On = FALSE ${config}`)).rejects.toThrow('draws at random');
  });

  it('a constant is as random as the drawn one that it falls back on', async () => {
    const body = plain("x' = Other", `Face == ${draw}\nOther == IF On THEN ${draw} ELSE Face`);
    expect((await check(body, 'CONSTANT On = FALSE')).result).toBe('incomplete');
  });

  it('registers and printing that are switched off cost neither a caveat nor the threads', async () => {
    const body = plain(tla`x' = 2 /\ (On => PrintT(x) /\ TLCGet("level") < 3)`);
    const report = await check(body, 'CONSTANT On = FALSE', { invariants: ['x < 3'], workers: 2 });
    expect(report).toMatchObject({ result: 'ok', notes: [], workers: 2 });
  });
});

describe('a note of vacuity', () => {
  const meetings = tla`VARIABLE met
Nodes == 1..2
Init == met = {}
Next == \E p, q \in Nodes : p # q /\ met' = met \cup {<<p, q>>}
Spec == Init /\ [][Next]_met /\ WF_met(Next)
Met(p, q) == <<p, q>> \in met
Peers == [p \in {1} |-> {2}]`;
  const notesOn = async (property: string): Promise<readonly string[]> => {
    const { result, notes } = await check(meetings, 'CONSTANT On = FALSE', { properties: [property] });
    expect(result).toBe('ok');
    return notes;
  };

  it.each([
    tla`\A p, q \in Nodes : p # q => <>Met(p, q)`,
    tla`\A p, q \in Nodes : Met(p, q) ~> Met(q, p)`,
    tla`\A p, q \in Nodes : [](p # q /\ Met(p, q) => <>Met(q, p))`,
    tla`\A p \in Nodes : p \in DOMAIN Peers => \A q \in Peers[p] : <>Met(p, q)`,
    tla`(On => <>Met(1, 1)) /\ (~On => <>Met(1, 2))`,
    'IF On THEN <>Met(1, 1) ELSE <>Met(1, 2)',
    'IF met # {} THEN <>Met(1, 1) ELSE <>Met(1, 2)',
    'CASE On -> <>Met(1, 1) [] ~On -> <>Met(1, 2)',
  ])('is not given for %s', async (property) => {
    expect(await notesOn(property)).toEqual([]);
  });

  it.each([
    [tla`\A p \in Nodes : Met(p, p) ~> FALSE`, 'never true: Met(p, p)'],
    [tla`\A p \in Nodes : p > 2 => <>Met(p, p)`, 'never true: p > 2'],
    [tla`\A p \in {} : <>Met(p, p)`, 'the constants alone make it TRUE'],
  ])('is given once for %s', async (property, cause) => {
    expect(await notesOn(property)).toEqual([expect.stringContaining(cause)]);
  });

  it('a CASE without a true arm fails', async () => {
    const report = await check(meetings, 'CONSTANT On = FALSE', { properties: ['CASE On -> <>Met(1, 2)'] });
    expect(report.result).toBe('error');
  });
});

describe('a model without behaviours, as the Toolbox writes it', () => {
  const algorithm = tla`(* --algorithm A { variables x \in 1..2;
    procedure P(n) { p: return } process (W \in 1..2) variables own = 0; { w: call P(own) } } *)`;

  it.each(['x', 'pc', 'own', 'stack', 'beside'])('has no state if it names %s', async (name) => {
    const body = `${name === 'beside' ? 'VARIABLE beside' : ''}\n${algorithm}\nNo == FALSE /\\ ${name} = 0\nNever == FALSE /\\ ${name}' = ${name}`;
    expect(await check(body, 'CONSTANT On = FALSE INIT No NEXT Never')).toMatchObject({
      result: 'incomplete',
      distinct: 0,
    });
  });

  it('still tests the assumptions, and reports a variable without a value', async () => {
    const body = `${algorithm}\nStart == On /\\ x = 0`;
    const config = 'INIT Start NEXT Next CONSTANT On = ';
    expect((await check(`${body}\nASSUME On`, `${config}FALSE`)).result).toBe('assumption');
    expect((await check(body, `${config}TRUE`)).result).toBe('error');
  });
});

describe('beside one endless process, pcal.trans leaves a name free', () => {
  const algorithm = (define = ''): string => tla`(* --algorithm A { variables x = 0; ${define}
    fair process (Loop = 1) { l: while (TRUE) { x := 1 - x } } process (Once = 2) { o: skip } } *)`;

  it.each([
    ['Termination', `${algorithm()}\nTermination == []<>(x = 0)`],
    ['Termination', algorithm('define { Termination == []<>(x = 0) }')],
    ['Terminating', `${algorithm()}\nTerminating == []<>(x = 0)`],
  ])('%s', async (name, body) => {
    expect((await check(body, `CONSTANT On = FALSE PROPERTY ${name}`)).result).toBe('ok');
  });

  it('which otherwise keeps its usual meaning', async () => {
    expect((await check(algorithm(), 'CONSTANT On = FALSE PROPERTY Termination')).result).toBe('property');
  });
});

it.each([
  tla`\E i \in {} : <>(x = i)`,
  tla`~On => \E i \in {} : <>(x = i)`,
  tla`[](\E i \in {} : <>(x = i))`,
])('the property %s has no case, and is false', async (property) => {
  const body = `VARIABLE x\nInit == x = 1\nNext == x' = 2\nP == ${property}`;
  expect((await check(body, 'CONSTANT On = FALSE INIT Init NEXT Next PROPERTY P')).result).toBe('property');
});

describe('a property whose temporal parts are switched off is checked during the search', () => {
  const never = tla`(On /\ <>(x = 0))`;
  // The values of x are 1, 2 and 3, in that order.
  it.each([
    [tla`[](x = 1 \/ x = 3 \/ ${never})`, 2],
    [tla`[](x = 1 \/ (x > 1 /\ x < 3 /\ ~${never}))`, 3],
    [tla`[]~(x = 2 \/ ${never})`, 2],
    [tla`[](x > 1 => (x < 3 \/ ${never}))`, 3],
    [tla`[]((x = 2 \/ ${never}) <=> x > 1)`, 3],
    [tla`[](\E i \in 1..2 : x = i \/ ${never})`, 3],
    [tla`[](x < 3 \/ \E i \in {} : <>(x = i))`, 3],
  ])('%s', async (property, length) => {
    const body = `VARIABLE x\nInit == x = 1\nNext == x' = (x % 3) + 1\nP == ${property}`;
    const { result, trace } = await check(body, 'CONSTANT On = FALSE INIT Init NEXT Next PROPERTY P');
    expect([result, trace?.states.length, trace?.end]).toEqual(['property', length, undefined]);
  });
});
