import type { Explanation } from './explanation.ts';

/** MP3xx: labels and control flow. MP4xx: macros. MP5xx: assignments. */
export const controlExplanations = {
  MP301: {
    meaning:
      'A label starts an atomic step. One is required at the start of every body, before a loop, and after return, goto and call. One is also required after an `if` or `either` that contains a label or a jump, because control can arrive there from another step.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Counter(ref n)\n{ start: n := 0;\n  while (n < 3) { n := n + 1 } }',
      right: 'archetype Counter(ref n)\n{ start: n := 0;\n  loop: while (n < 3) { n := n + 1 } }',
    },
  },
  MP302: {
    meaning:
      'The body of a macro, mapping macro or `with` runs within one step, so it cannot contain a label.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref n)\n{ a: with (x \\in {1, 2}) { n := x; b: n := x + 1 } }',
      right:
        'archetype Worker(ref n)\nvariables x = 0;\n{ a: with (y \\in {1, 2}) { x := y }; n := x; b: n := x + 1 }',
    },
  },
  MP303: {
    meaning: 'Two labels of one body have the same name, so a goto or `pc` could mean either.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref n) { a: n := 1; a: n := 2 }',
      right: 'archetype Worker(ref n) { a: n := 1; b: n := 2 }',
    },
  },
  MP304: {
    meaning: 'The target of a goto must be a label in the same body.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref n) { loop: n := 1; goto lop }',
      right: 'archetype Worker(ref n) { loop: n := 1; goto loop }',
    },
  },
  MP305: {
    meaning: 'The translation reserves the labels `Done` and `Error` as final values of `pc`.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref n) { work: n := 1; Done: n := 2 }',
      right: 'archetype Worker(ref n) { work: n := 1; finish: n := 2 }',
    },
  },
  MP306: {
    meaning:
      'The statement is not allowed here. Only procedures can return, and only mapping macros can yield. A mapping macro runs within one step, so it cannot jump, call or loop.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref n) { work: n := 1; return }',
      right: 'procedure Work(ref n) { work: n := 1; return }',
    },
  },
  MP401: {
    meaning:
      'A statement of the form `name(...)` calls a macro, but no macro has that name. To call a procedure, use `call`.',
    examples: {
      kind: 'mpcal',
      wrong: 'macro add(x) { x := x + 1 }\narchetype Worker(ref n) { work: ad(n) }',
      right: 'macro add(x) { x := x + 1 }\narchetype Worker(ref n) { work: add(n) }',
    },
  },
  MP402: {
    meaning: 'A macro is called with the wrong number of arguments.',
    examples: {
      kind: 'mpcal',
      wrong: 'macro add(x, by) { x := x + by }\narchetype Worker(ref n) { work: add(n) }',
      right: 'macro add(x, by) { x := x + by }\narchetype Worker(ref n) { work: add(n, 1) }',
    },
  },
  MP403: {
    meaning:
      'Macros are expanded inline. If one called itself, directly or indirectly, its expansion would never end.',
    examples: {
      kind: 'mpcal',
      wrong: 'macro more(x) { x := x + 1; more(x) }\narchetype Worker(ref n) { work: n := 1 }',
      right: 'macro more(x) { x := x + 1 }\narchetype Worker(ref n) { work: more(n); more(n) }',
    },
  },
  MP404: {
    meaning:
      'The macro assigns to this parameter, so the argument must be a variable, optionally with indices or fields.',
    examples: {
      kind: 'mpcal',
      wrong: 'macro add(x) { x := x + 1 }\narchetype Worker(ref n) { work: add(n + 1) }',
      right: 'macro add(x) { x := x + 1 }\narchetype Worker(ref n) { work: add(n) }',
    },
  },
  MP501: {
    meaning:
      'Only variables and the parameters of a body can be assigned to. Constants, operators, `self` and names bound by `with` or a quantifier cannot. Nor can `pc`: to crash and restart an archetype, run `check --restarts 1`.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref n) { work: with (x \\in {1, 2}) { x := 3 } }',
      right: 'archetype Worker(ref n) { work: with (x \\in {1, 2}) { n := x } }',
    },
  },
  MP502: {
    meaning:
      'A variable is assigned twice in one step. The parts of a `||` happen at once, so they must have different targets. PlusCal also forbids two assignments on one path between labels, and so does --no-multiple-writes.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Worker(ref n) { work: n := 1 || n := 2 }',
      right: 'archetype Worker(ref n, ref m) { work: n := 1 || m := 2 }',
    },
  },
} as const satisfies Readonly<Record<string, Explanation>>;
