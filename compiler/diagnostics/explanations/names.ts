import type { Explanation } from './explanation.ts';

/** MP2xx: names and modules. */
export const nameExplanations = {
  MP201: {
    meaning:
      'The name is not defined at this point. It may be misspelt, defined further down, or part of a module that is missing from EXTENDS.',
    examples: {
      kind: 'units',
      wrong: 'VARIABLE count\nInit == coutn = 0',
      right: 'VARIABLE count\nInit == count = 0',
    },
  },
  MP202: {
    meaning: 'An operator is applied to the wrong number of arguments.',
    examples: {
      kind: 'units',
      wrong: 'Add(a, b) == a + b\nThree == Add(3)',
      right: 'Add(a, b) == a + b\nThree == Add(1, 2)',
    },
  },
  MP203: {
    meaning:
      'The name is already defined. TLA+ does not allow a bound name, parameter or definition to shadow another.',
    examples: {
      kind: 'units',
      wrong: 'VARIABLE n\nAll(S) == \\A n \\in S : n > 0',
      right: 'VARIABLE n\nAll(S) == \\A m \\in S : m > 0',
    },
  },
  MP204: {
    meaning:
      'EXTENDS or INSTANCE names a module that cannot be found. It is not a standard module, and there is no file `Name.tla` next to the spec or in a `--module-path` folder.',
    examples: {
      kind: 'module',
      wrong: '---- MODULE Example ----\nEXTENDS Natruals\nTwo == 2\n====',
      right: '---- MODULE Example ----\nEXTENDS Naturals\nTwo == 2\n====',
    },
  },
  MP205: {
    meaning: 'Modules extend or instantiate each other in a cycle.',
    examples: {
      kind: 'module',
      wrong: '---- MODULE Example ----\nEXTENDS Circle\n====',
      right: '---- MODULE Example ----\nEXTENDS Line\n====',
    },
    modules: {
      Example: '---- MODULE Example ----\nEXTENDS Circle\n====\n',
      Circle: '---- MODULE Circle ----\nEXTENDS Example\n====\n',
      Line: '---- MODULE Line ----\nEnd == TRUE\n====\n',
    },
  },
  MP206: {
    meaning:
      'RECURSIVE declares an operator so that its definition can refer to it. A definition with the same name must follow in the same module or LET.',
    examples: {
      kind: 'units',
      wrong: 'RECURSIVE Sum(_)\nTotal(n) == IF n = 0 THEN 0 ELSE n',
      right: 'RECURSIVE Sum(_)\nSum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)',
    },
  },
  MP207: {
    meaning:
      'A value is used where an operator is expected, or the other way round. A parameter written `Op(_)` takes an operator name, a LAMBDA or an operator symbol.',
    examples: {
      kind: 'units',
      wrong: 'Apply(Op(_), x) == Op(x)\nOne == Apply(1, 1)',
      right: 'Apply(Op(_), x) == Op(x)\nOne == Apply(LAMBDA n : n, 1)',
    },
  },
  MP208: {
    meaning:
      'The algorithm and its translation reserve some names: `pc`, `self` if there are processes, and `stack` if there are procedures. PlusCal also reserves `vars`, `ProcSet`, `Init`, `Next`, `Spec` and `Termination`. Rename the variable or parameter.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref out)\nvariables pc = 1;\n{ work: out := pc }',
      right: 'archetype Worker(ref out)\nvariables place = 1;\n{ work: out := place }',
    },
  },
  MP209: {
    meaning:
      'The name exists, but is not visible here. Archetypes, procedures and mapping macros cannot see global variables. They receive everything as parameters, which makes them modular.',
    examples: {
      kind: 'mpcal',
      wrong:
        'variables total = 0;\narchetype Worker() { work: total := 1 }\nprocess (w = 1) == instance Worker();',
      right:
        'variables total = 0;\narchetype Worker(ref sum) { work: sum := 1 }\nprocess (w = 1) == instance Worker(ref total);',
    },
  },
  MP210: {
    meaning:
      'A constant of the spec has no value. Add `CONSTANT Name = value` or `CONSTANT Name <- Operator` to the configuration.',
    examples: undefined,
  },
  MP211: {
    meaning:
      "The configuration names the wrong kind of formula. Invariants and constraints must be state predicates, and properties must be temporal formulas. An initial predicate must include the algorithm's `Init`, or give every variable a value with `v = e` or `v \\in S`, from left to right. The name of a process or label is an action: write the id of the process, or the label in quotes.",
    examples: undefined,
  },
  MP212: {
    meaning:
      'The definition has no such part, or is not yet complete at this point. After an operator name, `!` selects part of its definition. `Op!2` is the second list item or operand. `Op!(e)` is the body of a quantifier or constructor, with `e` for the bound name. `Op!name` is a labelled part or a LET definition.',
    examples: {
      kind: 'units',
      wrong: 'Bounds(n) == /\\ n > 0\n             /\\ n < 9\nSmall == Bounds(5)!3',
      right: 'Bounds(n) == /\\ n > 0\n             /\\ n < 9\nSmall == Bounds(5)!2',
    },
  },
  MP213: {
    meaning:
      'Every expression has a level: constant, state function, action (with primes) or temporal formula. Some contexts limit the level. Actions and temporal formulas cannot be primed, and assumptions must be constant. [] and <> apply to an action only in the forms [][A]_v and <><<A>>_v.',
    examples: {
      kind: 'units',
      wrong: "VARIABLE n\nStep == n' = 1\nAlways == []Step",
      right: "VARIABLE n\nStep == n' = 1\nAlways == [][Step]_n",
    },
  },
  MP214: {
    meaning:
      'An annotation names a constant, `self` of an archetype, or a parameter or local of an archetype or procedure. @reads and @writes apply only to ref parameters, and @indices only to those with indices. Each has at most one type.',
    examples: {
      kind: 'mpcal',
      wrong: '\\* @values Node.count: Nat\narchetype Node(ref n) { a: n := 1 }',
      right: '\\* @values Node.n: Nat\narchetype Node(ref n) { a: n := 1 }',
    },
  },
  MP215: {
    meaning:
      'The right side of an annotation must be a constant set whose elements can be tested. The indices of a parameter such as m[_][_] are a product of two sets.',
    examples: {
      kind: 'mpcal',
      wrong: '\\* @values Node.n: [id |-> Nat]\narchetype Node(ref n) { a: n := [id |-> 1] }',
      right: '\\* @values Node.n: [id: Nat]\narchetype Node(ref n) { a: n := [id |-> 1] }',
    },
  },
  MP216: {
    meaning:
      'The model gives a constant or a process identity a value that its annotation does not allow. Change the configuration or the annotation.',
    examples: undefined,
  },
} as const satisfies Readonly<Record<string, Explanation>>;
