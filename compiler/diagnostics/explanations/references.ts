import type { Explanation } from './explanation.ts';

const plain = 'mapping macro Plain { read { yield $variable } write { yield $value } }\n';

/** MP6xx: references and mappings. MP7xx: instances and calls. MP8xx: not supported. */
export const referenceExplanations = {
  MP601: {
    meaning:
      'A parameter `ref x[_]` is a family of resources, one for each index. Every read and write must supply all the indices.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Node(ref net[_]) { send: net := 1 }',
      right: 'archetype Node(ref net[_]) { send: net[2] := 1 }',
    },
  },
  MP602: {
    meaning:
      'A write has more indices than the parameter has `[_]`. A resource is written whole, so changing part of its value means reading it and writing it back. Do that with EXCEPT. Or declare the parameter with more `[_]`, which makes each element a resource.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Node(ref table) { set: table[1] := 5 }',
      right: 'archetype Node(ref table) { set: table := [table EXCEPT ![1] = 5] }',
    },
  },
  MP603: {
    meaning:
      'A forwarded reference must have the same number of `[_]` in its declaration, in the argument and in the receiving parameter.',
    examples: {
      kind: 'mpcal',
      wrong:
        'procedure Send(ref to) { s: to := 1; return }\narchetype Node(ref net[_]) { a: call Send(ref net[_]) }',
      right:
        'procedure Send(ref to[_]) { s: to[1] := 1; return }\narchetype Node(ref net[_]) { a: call Send(ref net[_]) }',
    },
  },
  MP604: {
    meaning: 'A `ref` parameter takes `ref` and a variable. Any other parameter takes a value.',
    examples: {
      kind: 'mpcal',
      wrong: 'variables x = 0;\narchetype Node(n) { a: print n }\nprocess (p = 1) == instance Node(ref x);',
      right:
        'variables x = 0;\narchetype Node(ref n) { a: print n }\nprocess (p = 1) == instance Node(ref x);',
    },
  },
  MP605: {
    meaning:
      'A mapping defines how an instance reads and writes one of its reference arguments. It must name a variable passed with `ref`, or the position of the argument, as in `@1`.',
    examples: {
      kind: 'mpcal',
      wrong: `variables x = 0, y = 0;\n${plain}archetype Node(ref n) { a: n := 1 }\nprocess (p = 1) == instance Node(ref x) mapping y via Plain;`,
      right: `variables x = 0;\n${plain}archetype Node(ref n) { a: n := 1 }\nprocess (p = 1) == instance Node(ref x) mapping x via Plain;`,
    },
  },
  MP606: {
    meaning: 'An instance has two mappings for the same argument. Each argument can have at most one.',
    examples: {
      kind: 'mpcal',
      wrong: `variables x = 0;\n${plain}archetype Node(ref n) { a: n := 1 }\nprocess (p = 1) == instance Node(ref x) mapping x via Plain mapping @1 via Plain;`,
      right: `variables x = 0;\n${plain}archetype Node(ref n) { a: n := 1 }\nprocess (p = 1) == instance Node(ref x) mapping x via Plain;`,
    },
  },
  MP607: {
    meaning:
      'A mapping applies to each element, so it needs the same number of `[_]` as the argument it maps.',
    examples: {
      kind: 'mpcal',
      wrong: `variables x = <<0>>;\n${plain}archetype Node(ref n[_]) { a: n[1] := 1 }\nprocess (p = 1) == instance Node(ref x[_]) mapping x via Plain;`,
      right: `variables x = <<0>>;\n${plain}archetype Node(ref n[_]) { a: n[1] := 1 }\nprocess (p = 1) == instance Node(ref x[_]) mapping x[_] via Plain;`,
    },
  },
  MP608: {
    meaning:
      'The read body of a mapping macro must yield the value read exactly once on every path that can complete. The write body yields the value to store, at most once on each path.',
    examples: {
      kind: 'mpcal',
      wrong:
        'mapping macro Queue {\n  read { await $variable # <<>>; }\n  write { yield Append($variable, $value) }\n}',
      right:
        'mapping macro Queue {\n  read { await $variable # <<>>; yield Head($variable) }\n  write { yield Append($variable, $value) }\n}',
    },
  },
  MP609: {
    meaning:
      'A mapped variable is read before the expression is evaluated, once for each occurrence. An index bound by a quantifier or function constructor has no value at that point.',
    examples: {
      kind: 'mpcal',
      wrong: `variables x = <<0>>;\n${plain}archetype Node(ref n[_]) { a: await \\A i \\in {1} : n[i] = 0 }\nprocess (p = 1) == instance Node(ref x[_]) mapping x[_] via Plain;`,
      right: `variables x = <<0>>;\n${plain}archetype Node(ref n[_]) { a: with (i \\in {1}) { await n[i] = 0 } }\nprocess (p = 1) == instance Node(ref x[_]) mapping x[_] via Plain;`,
    },
  },
  MP701: {
    meaning: 'An instance names an archetype that is not defined.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Node() { a: skip }\nprocess (p = 1) == instance Nod();',
      right: 'archetype Node() { a: skip }\nprocess (p = 1) == instance Node();',
    },
  },
  MP702: {
    meaning: 'A mapping names a mapping macro that is not defined.',
    examples: {
      kind: 'mpcal',
      wrong: `variables x = 0;\n${plain}archetype Node(ref n) { a: n := 1 }\nprocess (p = 1) == instance Node(ref x) mapping x via Plan;`,
      right: `variables x = 0;\n${plain}archetype Node(ref n) { a: n := 1 }\nprocess (p = 1) == instance Node(ref x) mapping x via Plain;`,
    },
  },
  MP703: {
    meaning: 'A call names a procedure that is not defined. Macros are called without `call`.',
    examples: {
      kind: 'mpcal',
      wrong: 'procedure Work() { w: return }\narchetype Node() { a: call Wrok() }',
      right: 'procedure Work() { w: return }\narchetype Node() { a: call Work() }',
    },
  },
  MP801: {
    meaning:
      'The code is valid TLA+ or PlusCal, but cannot be evaluated here. For example, an archetype cannot use primes, temporal formulas, unbounded quantifiers or numbers other than exact integers.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Node(ref n) { a: await \\E x : x > n }',
      right: 'archetype Node(ref n) { a: await \\E x \\in 1..10 : x > n }',
    },
  },
} as const satisfies Readonly<Record<string, Explanation>>;
