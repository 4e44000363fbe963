import { describe, expect, it } from 'vitest';
import type { Section, Step } from '../../../compiler/index.ts';
import { lower } from '../../../compiler/lower/index.ts';
import { loweredSpec, spec } from '../emit/harness.ts';
import { moduleOf, resolve } from '../resolve/helpers.ts';

function sectionsOf(block: string): readonly Section[] {
  return loweredSpec(spec(block)).algorithm?.archetypes[0]?.sections ?? [];
}

/** The kinds of the steps, including nested ones. */
function shape(steps: readonly Step[]): string {
  return steps
    .map((step) => {
      switch (step.kind) {
        case 'if':
          return `if(${shape(step.then)} | ${shape(step.else)})`;
        case 'either':
          return `either(${step.branches.map(shape).join(' | ')})`;
        case 'bind':
        case 'choose':
          return `${step.kind}(${shape(step.body)})`;
        case 'jump':
          return step.target.kind === 'section' ? `-> ${step.target.label}` : step.target.kind;
        case 'call':
          return `call ${step.procedure}${step.returnTo === undefined ? ' (tail)' : ''}`;
        default:
          return step.kind;
      }
    })
    .join(' ');
}

/** Label and steps of every section. */
function shapes(block: string): readonly string[] {
  return sectionsOf(block).map(({ label, body }) => `${label}: ${shape(body)}`);
}

describe('sections', () => {
  it('each section jumps to the next label, and the last to Done', () => {
    expect(shapes('archetype A() variables x = 0; { a: x := 1; b: x := 2; }')).toEqual([
      'a: set -> b',
      'b: set done',
    ]);
  });

  it('sections are in source order', () => {
    const block =
      'archetype A() variables x = 0; { a: if (x = 0) { b: x := 1; } else { c: x := 2; }; d: x := 3; }';
    expect(shapes(block)).toEqual(['a: if(-> b | -> c)', 'b: set -> d', 'c: set -> d', 'd: set done']);
  });

  it('a loop jumps back to its label, or continues with the next statement', () => {
    expect(shapes('archetype A() variables x = 0; { a: while (x < 3) { x := x + 1; }; x := 0; }')).toEqual([
      'a: if(set -> a | ) set done',
    ]);
  });

  it('an endless loop has no exit', () => {
    expect(shapes('archetype A() variables x = 0; { a: while (TRUE) { x := x + 1; b: skip; } }')).toEqual([
      'a: set -> b',
      'b: -> a',
    ]);
  });

  it('branches without labels rejoin in the same section', () => {
    expect(shapes('archetype A() variables x = 0; { a: if (x = 0) { x := 1; }; x := 2; }')).toEqual([
      'a: if(set | ) set done',
    ]);
  });

  it('a goto in one branch gives the others explicit jumps', () => {
    expect(
      shapes('archetype A() variables x = 0; { a: either { goto b; } or { x := 1; }; b: skip; }'),
    ).toEqual(['a: either(-> b | set -> b)', 'b: done']);
  });

  it('a section has the fairness of its label', () => {
    expect(
      sectionsOf('archetype A() { a:+ skip; b:- skip; c: skip; }').map(({ fairness }) => fairness),
    ).toEqual(['strong', 'unfair', 'none']);
  });

  it('choices are numbered from 0 in source order', () => {
    const [section] = sectionsOf(
      'archetype A() variables x = 0; { a: with (y \\in {1}) { either { skip; } or { x := y; }; }; with (z \\in {2}) { x := z; } }',
    );
    const numbers: number[] = [];
    const visit = (step: Step): void => {
      if (step.kind === 'choose' || step.kind === 'either') numbers.push(step.choice);
      if (step.kind === 'choose') step.body.forEach(visit);
    };
    section?.body.forEach(visit);
    expect(numbers).toEqual([0, 1, 2]);
  });

  it('a labelled macro call starts a section', () => {
    expect(
      shapes('macro m() { x := 1; x := 2; } archetype A() variables x = 0; { a: m(); b: m(); }'),
    ).toEqual(['a: set set -> b', 'b: set set done']);
  });

  it('a labelled call to an empty macro still has a section', () => {
    expect(shapes('macro m() { skip; } archetype A() { a: m(); b: skip; }')).toEqual(['a: -> b', 'b: done']);
  });
});

describe('calls', () => {
  const procedure = 'procedure P(ref r, k) { p: r := k; return; }';

  it('a call directly followed by return is a tail call', () => {
    const block = 'procedure Q() { q: call Q(); return; } archetype A() { a: call Q(); b: skip; }';
    const [q] = loweredSpec(spec(block)).algorithm?.procedures ?? [];
    expect(q?.sections.map(({ body }) => shape(body))).toEqual(['call Q (tail)']);
  });

  it('a call records its return target', () => {
    const [section] = sectionsOf(
      `${procedure} archetype A(ref x) { a: call P(ref x, 1); goto c; b: skip; c: skip; }`,
    );
    expect(section?.body[0]).toMatchObject({ kind: 'call', returnTo: { kind: 'section', label: 'c' } });
  });

  it('a call distinguishes reference, variable and value arguments', () => {
    const block = `${procedure} archetype A(ref x) variables y = 0; { a: call P(ref x, 1); b: call P(ref y, y); c: skip; }`;
    const args = sectionsOf(block).flatMap(({ body }) => (body[0]?.kind === 'call' ? [body[0].args] : []));
    expect(args.map((list) => list.map(({ kind }) => kind))).toEqual([
      ['reference', 'value'],
      ['variable', 'value'],
    ]);
  });
});

describe('the rest of an algorithm', () => {
  it('mapping macros are lowered too', () => {
    const { algorithm } = loweredSpec(
      spec(`mapping macro Fifo {
          read { await $variable # <<>>; with (m = Head($variable)) { $variable := Tail($variable); yield m; } }
          write { yield Append($variable, $value); } }
        archetype A(ref x) { l: x := 1; }`),
    );
    const [macro] = algorithm?.mappingMacros ?? [];
    expect([shape(macro?.read ?? []), shape(macro?.write ?? [])]).toEqual([
      'await bind(setMapped yield)',
      'yield',
    ]);
  });

  it('an instance lists its arguments and mappings by position', () => {
    const { algorithm } = loweredSpec(
      spec(`mapping macro M { read { yield $variable; } write { yield $value; } }
        archetype A(ref x[_], y) { l: x[self] := y; }
        variables v = [n \\in {1, 2} |-> 0];
        fair process (P \\in {1, 2}) == instance A(ref v[_], P * 2) mapping v[_] via M;`),
    );
    expect(algorithm?.instances[0]).toMatchObject({
      name: 'P',
      fairness: 'weak',
      relation: '\\in',
      archetype: 'A',
      args: [{ kind: 'variable', arity: 1 }, { kind: 'value' }],
      mappings: ['M', undefined],
    });
  });

  it('an operator records whether it depends on the state', () => {
    const { operators } = loweredSpec(
      spec('archetype A() { l: skip; }', {
        after: 'Free == 1\nUses(x) == x\nBound == Uses(Free)',
        before: 'VARIABLE v\nOwn == v + 1\nFar == Own * 2',
      }),
    );
    expect(operators.map(({ symbol, dependsOn }) => [symbol.name, dependsOn !== undefined])).toEqual(
      expect.arrayContaining([
        ['Own', true],
        ['Far', true],
        ['Free', false],
      ]),
    );
  });
});

describe('a plain PlusCal algorithm', () => {
  it('plain PlusCal is lowered to processes', async () => {
    const { check, Source } = await import('../../../compiler/index.ts');
    const { lower } = await import('../../../compiler/lower/index.ts');
    const text = `---- MODULE P ----
EXTENDS Integers
(* --algorithm P { variables x = 0; fair process (W \\in 1..2) variables y = 0; { a: x := x + 1; b: y := x; } } *)
====
`;
    const { value } = check(new Source('P.tla', text), { findModule: () => undefined });
    const algorithm = value === undefined ? undefined : lower(value).algorithm;
    expect(algorithm?.globals.map(({ symbol }) => symbol.name)).toEqual(['x']);
    expect(algorithm?.processes[0]).toMatchObject({ name: 'W', fairness: 'weak', relation: '\\in' });
    expect(algorithm?.processes[0]?.sections.map(({ body }) => shape(body))).toEqual([
      'set -> b',
      'set done',
    ]);
  });
});

it('lowering a spec that has an unknown name fails, and says which', () => {
  expect(() => lower(resolve(moduleOf('A == missing')).spec)).toThrow('the name missing is not bound');
});
