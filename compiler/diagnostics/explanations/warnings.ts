import type { Explanation } from './explanation.ts';

/** MP9xx: legal but probably unintended code. */
const timed = (mapping: string): string =>
  `---- MODULE Example ----\nEXTENDS Resources\n(* --mpcal Example {\n  archetype A(ref timeout) { a: await timeout }\n  process (P = 1) == instance A(NewTimer)${mapping};\n} *)\n====`;

const hearing = (statement: string): string =>
  `---- MODULE Example ----\nEXTENDS Resources\n(* --mpcal Example {\n  archetype A(ref input) { a: ${statement} }\n  process (P = 1) == instance A(NewInputChannel({1}, 1)) mapping @1 via InputChannel;\n} *)\n====`;

const waiting = (condition: string): string =>
  `---- MODULE Example ----\nEXTENDS Resources\n(* --mpcal Example {\n  archetype A(ref clock) { a: await ${condition} }\n  process (P = 1) == instance A(NewClock(1)) mapping @1 via Clock;\n} *)\n====`;

export const warningExplanations = {
  MP901: {
    meaning:
      'A variable or parameter is never used. If that is intentional, start its name with `_`. To keep the name, write the comment `\\* mpcal-ts-allow MP901` above the declaration.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Node(ref n, limit) { a: n := 1 }',
      right: 'archetype Node(ref n, limit) { a: n := limit }',
    },
  },
  MP902: {
    meaning:
      'No goto jumps to the label, and the previous statement never falls through to it, so its step never runs.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Node(ref n)\n{ a: n := 1; goto a;\n  b: n := 2 }',
      right: 'archetype Node(ref n)\n{ a: n := 1; if (n = 1) goto a;\n  b: n := 2 }',
    },
  },
  MP903: {
    meaning: 'An `either` with one branch, or a `with` over the empty set, offers no choice.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype Node(ref n) { a: with (x \\in {}) { n := x } }',
      right: 'archetype Node(ref n) { a: with (x \\in {1, 2}) { n := x } }',
    },
  },
  MP904: {
    meaning:
      'In PlusCal, the locals of all processes are variables of the module, so one process can refer to those of another. It then gets the element at its own identity.',
    examples: {
      kind: 'pluscal',
      wrong:
        'process one \\in {1, 2}\nvariables mine = 0;\nbegin a: mine := 1;\nend process;\nprocess two \\in {3}\nbegin b: print mine;\nend process;',
      right:
        'process one \\in {1, 2}\nvariables mine = 0;\nbegin a: mine := 1; print mine;\nend process;\nprocess two \\in {3}\nbegin b: skip;\nend process;',
    },
  },
  MP905: {
    meaning:
      'The translator pcal.trans implements `assert` and `print` with operators from the module TLC, and procedures with operators from Sequences. `mpcal-ts pluscal` adds the module to EXTENDS, unless the spec defines one of its names. TLC needs these modules, but mpcal-ts does not.',
    // Reported only by `mpcal-ts pluscal`.
    examples: undefined,
  },
  MP906: {
    meaning:
      'A statement sees the assignments made earlier in its step. A definition sees the values from before the step. mpcal-ts and pcal.trans agree on this.',
    examples: {
      kind: 'pluscal',
      wrong:
        'variables x = 0, y = 0;\ndefine\n  Next10 == x + 10\nend define;\nbegin\na: x := 1;\n   y := Next10;',
      right:
        'variables x = 0, y = 0;\ndefine\n  Next10(n) == n + 10\nend define;\nbegin\na: x := 1;\n   y := Next10(x);',
    },
  },
  MP907: {
    meaning:
      'Instances of one archetype share the names of their variables and labels. So do the copies of a procedure that is called with different references. The PlusCal form disambiguates them as pcal.trans does: `x_`, `x`. A name used after the algorithm refers to all of them in Modular PlusCal, but to only one in the PlusCal form. A guard after a read changes too: there it chooses the request, message or time that it likes, while a program waits in front of the one that has come. And a tail call of another procedure does not restore the parameters of its caller, which matters if that is recursive.',
    // Reported only by `mpcal-ts pluscal`.
    examples: undefined,
  },
  MP908: {
    meaning:
      'The algorithm is valid in mpcal-ts, but the PlusCal translator pcal.trans rejects it, or SANY rejects the translation. TLC cannot check the file until this is fixed.',
    examples: {
      kind: 'pluscal',
      wrong: 'define\n  Two == 2\nend define;\nvariables n = 0;\nbegin\na: n := Two;',
      right: 'variables n = 0;\ndefine\n  Two == 2\nend define;\nbegin\na: n := Two;',
    },
  },
  MP909: {
    meaning:
      'Formulas can see the locals of all archetypes. If several locals share a name, the plain name refers to that of the first process in the file, as in PGo. The others are called `x_`, `x_A` and so on, as in traces.',
    examples: {
      kind: 'module',
      wrong: `---- MODULE Example ----
EXTENDS Naturals
(* --mpcal Kitchen {
archetype ACook() variables plates = 0; { cook: plates := 5 }
archetype AWash() variables plates = 0; { wash: plates := 1 }
process (Cook = 1) == instance ACook();
process (Wash = 2) == instance AWash();
} *)
Few == plates <= 5
====`,
      right: `---- MODULE Example ----
EXTENDS Naturals
(* --mpcal Kitchen {
archetype ACook() variables cooked = 0; { cook: cooked := 5 }
archetype AWash() variables washed = 0; { wash: washed := 1 }
process (Cook = 1) == instance ACook();
process (Wash = 2) == instance AWash();
} *)
Few == cooked <= 5 /\\ washed <= 1
====`,
    },
  },
  MP910: {
    meaning:
      'Earlier versions of mpcal-ts gave Pointwise its operator first, and made factorial an operator instead of a function. Such calls still work, but TLC rejects them.',
    examples: {
      kind: 'module',
      wrong: '---- MODULE Example ----\nEXTENDS Functions\nSums == Pointwise(+, <<1>>, <<2>>)\n====',
      right: '---- MODULE Example ----\nEXTENDS Functions\nSums == Pointwise(<<1>>, <<2>>, +)\n====',
    },
  },
  MP911: {
    meaning:
      'The comment `\\* mpcal-ts-allow MP901: reason` acknowledges a warning in the declaration or statement below it, but not in those nested there. This one matches no warning, or names a code that cannot be allowed: an error, MP905, MP907 or MP911.',
    examples: {
      kind: 'mpcal',
      wrong: '\\* mpcal-ts-allow MP902\narchetype Node(ref n) { a: n := 1 }',
      right: '\\* mpcal-ts-allow MP901: the host binds limit\narchetype Node(ref n, limit) { a: n := 1 }',
    },
  },
  MP912: {
    meaning:
      'This comment looks like an annotation, but it has no effect: it may be prose, or it is about something that has no such type. An annotation is @values, @reads, @writes or @indices, then a constant or Archetype.parameter, a colon and a set.',
    examples: {
      kind: 'mpcal',
      wrong: '\\* @value Node.n: Nat\narchetype Node(ref n) { a: n := 1 }',
      right: '\\* @values Node.n: Nat\narchetype Node(ref n) { a: n := 1 }',
    },
  },
  MP913: {
    meaning:
      'The comment `\\* @fair` makes the `either` directly below it fair. It may also precede a statement that reads or writes a resource. It does not reach into a loop or a block, nor back to the code on its line. In plain PlusCal, the fairness of a process does not reach a procedure that only a macro calls.',
    examples: {
      kind: 'mpcal',
      wrong:
        'archetype Node(ref n) {\n  \\* @fair\n  a: while (TRUE) {\n    either { n := 1 } or { n := 2 }\n  }\n}',
      right:
        'archetype Node(ref n) {\n  a: while (TRUE) {\n    \\* @fair\n    either { n := 1 } or { n := 2 }\n  }\n}',
    },
  },
  MP914: {
    meaning:
      'A mapping macro M finds its operators by their exact names, such as M_Commit, M_Restart and M_Unsent. This definition has almost such a name, and nothing uses it.',
    examples: {
      kind: 'mpcal',
      wrong:
        'define { Wire_UnSent(old, new) == old }\nmapping macro Wire { read { yield $variable } write { yield $value } }',
      right:
        'define { Wire_Unsent(old, new) == old }\nmapping macro Wire { read { yield $variable } write { yield $value } }',
    },
  },
  MP915: {
    meaning:
      'A ref parameter that gets an expression becomes a local variable, which starts with that value. So the process neither changes the global variable nor sees it change.',
    examples: {
      kind: 'mpcal',
      wrong: 'archetype A(ref out) { a: out := 1 }\nvariables x = 0;\nprocess (P = 1) == instance A(x);',
      right: 'archetype A(ref out) { a: out := 1 }\nvariables x = 0;\nprocess (P = 1) == instance A(ref x);',
    },
  },
  MP916: {
    meaning:
      'The value of pc is a label of the process, or "Done". A comparison with any other string is always false, so a property may hold without testing anything. The name of a process is its action, and not its id.',
    examples: {
      kind: 'pluscal',
      wrong: 'begin\n  wait: await pc = "wit";',
      right: 'begin\n  wait: await pc = "wait";',
    },
  },
  MP917: {
    meaning:
      'A set of variables stays the same when they swap their values, and cannot give them values. UNCHANGED and subscripts need a tuple.',
    examples: {
      kind: 'units',
      wrong: 'VARIABLES x, y\nIdle == UNCHANGED {x, y}',
      right: 'VARIABLES x, y\nIdle == UNCHANGED <<x, y>>',
    },
  },
  MP918: {
    meaning:
      'Each instance needs its own mapping. Without one, the archetype reads and overwrites the inner state of the model, instead of using the resource.',
    examples: {
      kind: 'module',
      wrong: timed(''),
      right: timed(' mapping @1 via Timer'),
    },
  },
  MP919: {
    meaning:
      'By the annotations, this field does not exist, this tag never occurs, or this value is outside the type of its target. The fields of tasks and endpoints, and the ids of mailboxes, are known without annotations. The checker would notice a wrong field or value only in a step that the model takes, and a comparison with a wrong tag never.',
    examples: {
      kind: 'mpcal',
      wrong: '\\* @reads Node.input: [from: STRING]\narchetype Node(ref input) { a: print input.form }',
      right: '\\* @reads Node.input: [from: STRING]\narchetype Node(ref input) { a: print input.from }',
    },
  },
  MP920: {
    meaning:
      'Each occurrence of a ref parameter is a read of its own, and each read of a mailbox, a channel, an endpoint or a task takes another value. So the step waits for two. If it should, give each a name with `with`.',
    examples: {
      kind: 'module',
      wrong: hearing('if (input > 0) { print input }'),
      right: hearing('with (n = input) { if (n > 0) { print n } }'),
    },
  },
  MP921: {
    meaning:
      'A step that waits for a deadline sleeps until then. If the compiler cannot find the deadline, the step runs again at every tick, and an instance stays in memory. A step that waits for one exact millisecond may also miss it.',
    examples: { kind: 'module', wrong: waiting('clock = 1'), right: waiting('clock >= 1') },
  },
} as const satisfies Readonly<Record<string, Explanation>>;
