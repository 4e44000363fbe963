import { describe, expect, it } from 'vitest';
import { SourceMap } from 'node:module';
import { FairChooser, Resource } from '../../../../runtime/kernel/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { TlaAssertionError } from '../../../../runtime/tla/index.ts';
import { checked } from '../../../checker/checked.ts';
import { compileText, load, outcome, run, show, spec } from '../harness.ts';

/** Records every access by index. A read returns the index itself. */
class Recorder extends Resource {
  readonly log: string[];
  private readonly path: string;

  constructor(log: string[], path: string) {
    super();
    this.log = log;
    this.path = path;
  }

  protected override readValue(): Value | undefined {
    this.log.push(`read ${this.path}`);
    return 1;
  }

  protected override writeValue(value: Value): boolean {
    this.log.push(`write ${this.path} ${show(value)}`);
    return true;
  }

  override index(index: Value): Resource {
    return new Recorder(this.log, `${this.path}[${show(index)}]`);
  }

  override commit(): void {}
  override abort(): void {}
}

/** The reads and writes of the references `a` and `b` by the statements of a section. */
async function accesses(statements: string, before = ''): Promise<readonly string[]> {
  const log: string[] = [];
  const exports = load(
    spec(`archetype A(ref a[_], ref b, ref c[_][_]) variables x = 5; y = [k |-> 6]; { l: ${statements} }`, {
      before,
    }),
  );
  const { error } = await run(exports, 'A', {
    refs: { a: new Recorder(log, 'a'), b: new Recorder(log, 'b'), c: new Recorder(log, 'c') },
  });
  if (error !== undefined) throw error as Error;
  return log;
}

describe('reads of references', () => {
  it('a reference is read once per occurrence, from left to right', async () => {
    expect(await accesses('x := a[1] + b + a[2] + b;')).toEqual([
      'read a[1]',
      'read b',
      'read a[2]',
      'read b',
    ]);
  });

  it('a reference is read even in an expression branch that is not taken', async () => {
    expect(await accesses('x := IF FALSE THEN a[1] ELSE b; await TRUE \\/ b = 1;')).toEqual([
      'read a[1]',
      'read b',
      'read b',
    ]);
  });

  it('an inner index is read before the outer reference', async () => {
    expect(await accesses('x := a[a[b]];')).toEqual(['read b', 'read a[1]', 'read a[1]']);
  });

  it('an assignment reads its indices, then its value, then writes', async () => {
    expect(await accesses('a[b] := a[7] + 1;')).toEqual(['read b', 'read a[7]', 'write a[1] 2']);
  });

  it('a simultaneous assignment does all reads before any write', async () => {
    expect(await accesses('a[b] := 2 || b := a[3];')).toEqual([
      'read b',
      'read a[3]',
      'write a[1] 2',
      'write b 1',
    ]);
  });

  it('reads in successive statements keep their order', async () => {
    expect(await accesses('await b = 1; b := 3; await a[1] = 1;')).toEqual([
      'read b',
      'write b 3',
      'read a[1]',
    ]);
  });

  it('a read with several indices follows the path', async () => {
    expect(await accesses('c[1][2] := c[3][b];')).toEqual(['read b', 'read c[3][1]', 'write c[1][2] 1']);
  });

  it('a hoisted index can use the enclosing LET definitions', async () => {
    expect(await accesses('x := LET k == x + 1 IN a[k];')).toEqual(['read a[6]']);
  });

  it('a read that depends on a bound name happens for each value', async () => {
    expect(await accesses('await \\A n \\in 1..3 : a[n] = 1;')).toEqual([
      'read a[1]',
      'read a[2]',
      'read a[3]',
    ]);
  });

  it('a read in an operator argument happens once', async () => {
    expect(await accesses('x := Twice(b);', 'Twice(v) == v + v')).toEqual(['read b']);
  });

  it('a read in a branch of an if statement happens only in that branch', async () => {
    expect(await accesses('if (x = 5) { b := 1; } else { b := a[1]; };')).toEqual(['write b 1']);
  });

  it('several indices in one pair of brackets form a tuple', async () => {
    expect(await accesses('x := a[1, 2];')).toEqual(['read a[<<1, 2>>]']);
  });
});

describe('a read with more indices than the reference has', () => {
  it('extra indices apply to the value read', async () => {
    const block = 'archetype A(ref out, ref f[_]) { l: out := f[1][2].k; }';
    const f = [1, 2].map((k) => `<<0, [k |-> ${k}]>>`).join(', ');
    const { evaluate } = await import('../harness.ts');
    expect(await outcome(block, { refs: { f: evaluate(`<<${f}>>`) } })).toBe(1);
  });
});

describe('variables', () => {
  it('a statement sees earlier assignments in its section', async () => {
    expect(
      await outcome('archetype A(ref out) variables x = 1; { l: x := x + 1; x := x * 5; out := x; }'),
    ).toBe(10);
  });

  it('an abandoned attempt leaves variables unchanged', async () => {
    const block = `archetype A(ref out) variables x = 0;
      { l: x := x + 1; either { await FALSE; } or { await x < 0; } or { skip; }; m: out := x; }`;
    expect(await outcome(block)).toBe(1);
  });

  it('a variable is defaultInitValue until it is assigned', async () => {
    expect(show(await outcome('archetype A(ref out) variables x; { l: out := x; }'))).toBe(
      'defaultInitValue',
    );
  });

  it('variables are initialised in order, from parameters and earlier variables', async () => {
    const block = 'archetype A(ref out, p) variables x = p + 1, y = x * 2; { l: out := <<x, y>>; }';
    expect(show(await outcome(block, { values: { p: 4 } }))).toBe('<<5, 10>>');
  });

  it('a variable initialised with \\in takes an element of the set', async () => {
    const block = 'archetype A(ref out) variables x \\in {3, 4}; { l: out := x \\in {3, 4}; }';
    expect(await outcome(block)).toBe(true);
  });

  it('a deeply nested element can be updated', async () => {
    const block = `archetype A(ref out) variables r = [f |-> <<1, 2>>, g |-> 0];
      { l: r.f[2] := r.f[1] + 9; r.g := r.f[2]; out := r; }`;
    expect(show(await outcome(block))).toBe('[f |-> <<1, 10>>, g |-> 10]');
  });

  it('a lazy function keeps the values that variables had when it was built', async () => {
    const block = `archetype A(ref out) variables k = 1; f = 0;
      { l: f := LET g[n \\in Nat] == IF n = 0 THEN k ELSE g[n - 1] IN g; k := 2; out := f[3]; }`;
    expect(await outcome(block)).toBe(1);
  });
});

describe('with', () => {
  it('a with binding is evaluated only if it is used', async () => {
    const block = `archetype A(ref out) variables q = <<>>;
      { l: either { with (h = Head(q)) { await q # <<>>; out := h; } } or { out := "empty"; } }`;
    expect(await outcome(block)).toBe('empty');
  });

  it('a with binding is unaffected by later assignments', async () => {
    const block = `archetype A(ref out) variables q = <<1, 2>>;
      { l: with (h = Head(q)) { await TRUE; q := Tail(q); out := <<h, q>>; } }`;
    expect(show(await outcome(block))).toBe('<<1, <<2>>>>');
  });

  it('with binds its names in order', async () => {
    const block = 'archetype A(ref out) { l: with (x = 2, y \\in {x + 1}, z = y * 10) { out := z; } }';
    expect(await outcome(block)).toBe(30);
  });
});

describe('control', () => {
  it('a finished loop continues with the next statement in the same step', async () => {
    const exports = load(
      spec(
        'archetype A(ref out) variables n = 0; { l: while (n < 3) { n := n + 1; }; out := n; m: await FALSE; }',
      ),
    );
    const { label, refs } = await run(exports, 'A', { refs: { out: 0 } });
    expect([label, refs['out']]).toEqual(['A.m', 3]);
  });

  it('a label inside an if continues after the if', async () => {
    const block = `archetype A(ref out) variables log = <<>>;
      { a: if (TRUE) { b: log := Append(log, "b"); c: log := Append(log, "c"); } else { log := <<"no">>; };
        d: out := Append(log, "d"); }`;
    expect(show(await outcome(block))).toBe('<<"b", "c", "d">>');
  });

  it('goto Done ends the archetype', async () => {
    const { label, refs } = await run(
      load(spec('archetype A(ref out) { a: out := 1; goto Done; b: out := 2; }')),
      'A',
      { refs: { out: 0 } },
    );
    expect([label, refs['out']]).toEqual([undefined, 1]);
  });

  it('a false await has no effects', async () => {
    const exports = load(spec('archetype A(ref out) { l: out := 1; await FALSE; }'));
    const { label, refs } = await run(exports, 'A', { refs: { out: 0 } });
    expect([label, refs['out']]).toEqual(['A.l', 0]);
  });

  it('print prints when the section commits', async () => {
    const exports = load(
      spec('archetype A() { l: print <<"a", 1>>; either { await FALSE; print 1; } or { print 2; } }'),
    );
    expect((await run(exports, 'A')).printed).toEqual(['<<"a", 1>>', '2']);
  });
});

describe('assert', () => {
  it('a failed assertion shows its expression, position and values', async () => {
    const exports = load(spec('archetype A(ref x) variables y = 2; { l: assert x > y; }'));
    const { error } = await run(exports, 'A', { refs: { x: 1 } });
    const { cause } = error as Error;
    expect(cause).toBeInstanceOf(TlaAssertionError);
    expect(cause).toMatchObject({ values: [1, 2], site: { file: 'Spec.tla', text: 'x > y' } });
    expect((cause as Error).message).toContain('x > y');
  });
});

describe('procedures', () => {
  it('a procedure that ends without return fails', async () => {
    const exports = load(spec('procedure P() { p: skip; } archetype A() { l: call P(); m: skip; }'));
    const { error } = await run(exports, 'A');
    expect(((error as Error).cause as Error).message).toContain('procedure P');
  });

  it('procedure initialisers read references and see the latest assignments', async () => {
    const block = `procedure P(ref r) variables v = r; { p: r := v + 1; return; }
      archetype A(ref out) variables x = 0; { l: x := 5; call P(ref x); m: out := x; }`;
    expect(await outcome(block)).toBe(6);
  });

  it('value arguments are evaluated before the call', async () => {
    const block = `procedure P(ref r, k) { p: r := k; q: r := <<r, k>>; return; }
      archetype A(ref out) variables x = 1; { l: x := x + 1; call P(ref out, x); m: skip; }`;
    expect(show(await outcome(block))).toBe('<<2, 2>>');
  });

  it('a procedure returns to the target of a goto after the call', async () => {
    const block = `procedure P() { p: return; }
      archetype A(ref out) { a: call P(); goto c; b: out := "b"; goto Done; c: out := "c"; }`;
    expect(await outcome(block)).toBe('c');
  });

  it('returning from a final call ends the archetype', async () => {
    const block = 'procedure P(ref r) { p: r := 1; return; } archetype A(ref out) { a: call P(ref out); }';
    expect(await outcome(block)).toBe(1);
  });

  it('a call that blocks in an initialiser restores the variables of the caller', async () => {
    let ready = false;
    class Late extends Recorder {
      protected override readValue(): Value | undefined {
        return ready ? 7 : undefined;
      }
      protected override onParked(): void {
        if (ready) return;
        ready = true;
        queueMicrotask(() => {
          this.wake();
        });
      }
    }
    const exports = load(
      spec(`procedure P(ref r, ref out) variables v = r; { p: out := v; return; }
        archetype A(ref r, ref out) variables x = 0; { a: x := x + 1; call P(ref r, ref out); b: out := <<out, x>>; }`),
    );
    const { refs } = await run(exports, 'A', { refs: { out: 0, r: new Late([], 'r') } });
    expect(show(refs['out'] ?? 0)).toBe('<<7, 1>>');
  });
});

describe('the source map', () => {
  it('the source map links a generated statement to its line in the spec', () => {
    const text = spec('archetype A(ref x)\n{ l:\nx := x + 1; }');
    const { value } = compileText(text);
    const map = new SourceMap(
      JSON.parse(value?.sourceMap ?? '') as ConstructorParameters<typeof SourceMap>[0],
    );
    const lines = (value?.typescript ?? '').split('\n');
    const line = lines.findIndex((candidate) => candidate.includes('iface.write('));
    const column = (lines[line] ?? '').indexOf('iface.write(');
    const entry = map.findEntry(line, column);
    expect(entry).toMatchObject({ originalSource: 'Spec.tla' });
    expect(text.split('\n')[(entry as { originalLine: number }).originalLine]).toBe('x := x + 1; }');
  });
});

describe('the set of a with', () => {
  /** Runs a section whose choices start at 0. `Seen` counts its calls, and each read of `clock` is one more. */
  async function attempts(statements: string): Promise<{ out: Value | undefined; calls: number }> {
    let calls = 0;
    let time = 0;
    class Clock extends Recorder {
      protected override readValue(): Value {
        return ++time;
      }
    }
    const text = spec(`archetype A(ref out, ref clock) variables v = 0; { l: ${statements} }`, {
      before: 'CONSTANT Seen(_)',
    });
    const { refs, error } = await run(load(text), 'A', {
      refs: { out: 0, clock: new Clock([], 'clock') },
      constantOperators: { Seen: (value) => (calls++, value) },
      chooser: new FairChooser(() => 0),
    });
    expect(error).toBeUndefined();
    return { out: refs['out'], calls };
  }

  it.each([
    ['with (x \\in {Seen(i) : i \\in 1..100}) { await x = 100; out := x }', 100, 200],
    ['v := out; with (S = {Seen(i) + v : i \\in 1..100}, x \\in S) { await x = 100; out := x }', 100, 200],
    ['with (y \\in 1..3, x \\in {Seen(i) * y : i \\in 1..100}) { await x = 300; out := x }', 300, 400],
  ])('is not built for each element: %s', async (statements, out, mostCalls) => {
    const result = await attempts(statements);
    expect(result.out).toBe(out);
    expect(result.calls).toBeLessThanOrEqual(mostCalls);
  });

  it('is built again if a read gives another value', async () => {
    const { out } = await attempts(
      'v := clock; with (x \\in {100 * v + i : i \\in 1..9}) { await v = 5; out := x }',
    );
    expect(out).toBe(505);
  });

  it('is built again after a random draw', async () => {
    const { out } = await attempts(
      'v := RandomElement(1..1000000); with (x \\in {v + i : i \\in 1..9}) { await x = v + 9; out := x - v }',
    );
    expect(out).toBe(9);
  });
});

describe('a mapping macro sees its own changes of $variable', () => {
  it.each([
    'if ($variable = 1) { yield 1 } else { yield 0 }',
    'await $variable = 1; yield 1',
    'assert $variable = 1; yield 1',
    'with (v \\in {$variable}) { yield v }',
    'with (old = 1 \\div $variable) { $variable := 5; if ($variable = 5) { yield old } else { yield 0 } }',
  ])('in %s', async (rest) => {
    const text = spec(`mapping macro M { read { $variable := $variable + 1; ${rest} } write { skip } }
      archetype A(ref r) { l: assert r = 1 }
      process (P = 1) == instance A(0) mapping @1 via M;`);
    expect(await checked(text, 'SPECIFICATION Spec', { optimize: false })).toMatchObject({
      result: 'ok',
      distinct: 2,
    });
  });
});

describe('the next section sees what a branch has assigned', () => {
  it.each([
    ['either { x := 1 } or { await FALSE; y := 1 }; z := 1', '<<1, 0, 1>>'],
    ['either { await FALSE; x := 1 } or { y := 1 }; z := 1', '<<0, 1, 1>>'],
    ['z := 1; either { await FALSE } or { x := 1; goto m } or { await FALSE }', '<<1, 0, 1>>'],
    ['if (z = 0) { x := 1 } else { y := 1 }; z := 1', '<<1, 0, 1>>'],
    ['if (z = 1) { x := 1 } else { y := 1 }; z := 1', '<<0, 1, 1>>'],
    ['if (z = 1) { skip } else { y := 1 }; z := 1', '<<0, 1, 1>>'],
    ['if (z = 1) { skip } else if (z = 0) { x := 1 } else { y := 1 }; z := 1', '<<1, 0, 1>>'],
    ['if (z = 1) { z := 2 } else if (z = 0) { x := 1 } else { y := 1 }; z := 1', '<<1, 0, 1>>'],
    ['if (z = 1) { z := 2 } else if (z = 2) { x := 1 } else { y := 1 }; z := 1', '<<0, 1, 1>>'],
    ['with (i \\in {1}) { either { x := i } or { await FALSE } }; z := 1', '<<1, 0, 1>>'],
  ])('%s', async (statements, expected) => {
    const block = `archetype A(ref out) variables x = 0, y = 0, z = 0; { l: ${statements}; m: out := <<x, y, z>> }`;
    expect(show(await outcome(block))).toBe(expected);
  });
});
