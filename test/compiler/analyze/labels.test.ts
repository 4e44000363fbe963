import { describe, expect, it } from 'vitest';
import { inArchetype, inBlock, inPluscal } from './helpers.ts';
import { withoutMessages } from '../without-messages.ts';

describe('labels start bodies', () => {
  it('an archetype must start with a label', () => {
    expect(inArchetype('u := 1;')).toEqual([
      'MP301 «u := 1»: The first statement of archetype A needs a label.',
    ]);
  });

  it('a procedure must start with a label', () => {
    expect(inBlock('procedure P() { skip; a: return; }')).toEqual([
      'MP301 «skip»: The first statement of procedure P needs a label.',
    ]);
  });

  it('a single-process algorithm must start with a label', () => {
    expect(inPluscal('x := 1; a: skip;')).toEqual([
      'MP301 «x := 1»: The first statement of algorithm Test needs a label.',
    ]);
  });

  it('an unlabelled loop at the start of a body is reported once', () => {
    expect(inPluscal('while (x = 1) { a: x := 2 };')).toEqual([
      'MP301 «while (x = 1) { a: x := 2 }»: The first statement of algorithm Test needs a label.',
    ]);
  });

  it('a labelled macro call can start a body', () => {
    expect(inBlock('macro m() { skip }\narchetype A() { a: m(); }')).toEqual([]);
  });

  it('a body cannot be empty', () => {
    expect(inBlock('archetype A() { }')).toEqual(['MP301 «A»: The body of archetype A is empty.']);
  });
});

describe('labels start loops', () => {
  it('a loop needs its own label', () => {
    expect(inPluscal('a: skip; while (x = 1) { x := 2 };')).toEqual([
      'MP301 «while (x = 1) { x := 2 }»: A while loop needs a label of its own.',
    ]);
  });

  it('a nested loop needs a label', () => {
    expect(withoutMessages(inPluscal('a: while (x = 1) { while (y = 1) { y := 2 } };'))).toEqual([
      'MP301 «while (y = 1) { y := 2 }»',
    ]);
  });

  it('a call to a macro that starts with a loop needs a label', () => {
    const macro = 'macro Fill(to) { while (x < to) { x := x + 1 } }\n';
    const body = (statements: string): readonly string[] =>
      inBlock(`${macro}variables x = 0;\nprocess (P = 1) { ${statements} }`);
    expect(body('a: Fill(3); b: skip; c: Fill(4);')).toEqual([]);
    expect(withoutMessages(body('a: x := 1; if (x = 1) { Fill(3) };'))).toEqual([
      'MP301 «while (x < to) { x := x + 1 }»',
    ]);
  });

  it('a labelled loop needs no other labels', () => {
    expect(inPluscal('a: while (x = 1) { x := 2; b: while (y = 1) { y := 2 } }; x := 3;')).toEqual([]);
  });
});

describe('labels follow jumps', () => {
  const needed = (before: string): readonly string[] => inArchetype(`a: ${before} u := 2; b: skip;`);

  it.each([
    ['goto b;', 'a goto'],
    ['call P(1);', 'a call'],
    ['if (u = 1) { c: skip };', 'an if that contains a label'],
    ['if (u = 1) { goto b };', 'an if that contains a goto'],
    ['if (u = 1) { skip } else { call P(1) };', 'an if that contains a call'],
    ['either { skip } or { goto b };', 'an either that contains a goto'],
    ['either { c: skip } or { skip };', 'an either that contains a label'],
    ['with (i \\in {1}) { goto b };', 'a with that contains a goto'],
    ['if (u = 1) { if (v = 1) { goto b } };', 'an if that contains a goto'],
  ])('a label is required after: %s', (before, reason) => {
    expect(needed(before)).toEqual([
      `MP301 «u := 2»: This statement needs a label, because it follows ${reason}.`,
    ]);
  });

  it('a label is required after return', () => {
    expect(inBlock('procedure P() { a: return; skip; }')).toEqual([
      'MP301 «skip»: This statement needs a label, because it follows a return.',
    ]);
  });

  it('a label is required after a jump inside a branch', () => {
    expect(withoutMessages(inArchetype('a: if (u = 1) { goto b; u := 2 }; b: skip;'))).toEqual([
      'MP301 «u := 2»',
    ]);
  });

  it('a label is required after a macro that jumps', () => {
    expect(withoutMessages(inBlock('macro m() { goto b }\narchetype A() { a: m(); skip; b: skip }'))).toEqual(
      ['MP301 «skip»'],
    );
  });

  it('no label is needed between a call and a goto or return', () => {
    expect(inBlock('procedure P() { a: call P(); return; }\narchetype A() { b: call P(); goto b; }')).toEqual(
      [],
    );
  });

  it('no label is needed after branches without labels or jumps', () => {
    expect(
      inArchetype('a: if (u = 1) { u := 2 } else { v := 1 }; either { u := 3 } or { skip }; v := 2;'),
    ).toEqual([]);
  });

  it('no label is needed after a loop that contains labels', () => {
    expect(inArchetype('a: while (u = 1) { b: u := 2 }; v := 2;')).toEqual([]);
  });
});

describe('misplaced labels', () => {
  it('a label inside a with is an error', () => {
    expect(inArchetype('a: with (i \\in {1}) { b: u := i };')).toEqual([
      'MP302 «b»: Label b is not allowed inside a with.',
    ]);
  });

  it('a label inside a macro is an error', () => {
    expect(inBlock('macro m() { b: skip }\narchetype A() { a: m(); }')).toEqual([
      'MP302 «b»: Label b is not allowed inside macro m.',
    ]);
  });

  it('a label inside a mapping macro is an error', () => {
    expect(inBlock('mapping macro M { read { a: yield 1 } write { yield $value } }')).toEqual([
      'MP302 «a»: Label a is not allowed inside mapping macro M.',
    ]);
  });
});

describe('labels', () => {
  it('a body cannot define a label twice', () => {
    expect(inArchetype('a: skip; b: skip; a: skip;')).toEqual([
      'MP303 «a»: Label a occurs twice in archetype A.',
    ]);
  });

  it('two bodies can use the same label', () => {
    expect(inBlock('archetype A() { a: skip }\narchetype B() { a: skip }')).toEqual([]);
  });

  it.each(['Done', 'Error'])('a label cannot be called %s', (name) => {
    expect(inArchetype(`a: skip; ${name}: skip;`)).toEqual([
      `MP305 «${name}»: ${name} is reserved and cannot be used as a label.`,
    ]);
  });
});

describe('gotos', () => {
  it('a goto must target a label of its own body', () => {
    expect(inBlock('archetype A() { a: goto b }\narchetype B() { b: skip }')).toEqual([
      'MP304 «b»: There is no label b in archetype A.',
    ]);
  });

  it('a goto can target Done', () => {
    expect(inArchetype('a: goto Done;')).toEqual([]);
  });

  it('a goto cannot target Error', () => {
    expect(inArchetype('a: goto Error;')).toEqual(['MP304 «Error»: A goto cannot jump to Error.']);
  });

  it('a goto can jump into branches and loops', () => {
    expect(inArchetype('a: goto c; b: while (u = 1) { if (v = 1) { c: skip } };')).toEqual([]);
  });
});

describe('unreachable labels', () => {
  it('an unreachable label after a goto is reported', () => {
    expect(inPluscal('a: goto c; b: skip; c: skip;')).toEqual(['MP902 «b»: Label b cannot be reached.']);
  });

  it('a label after an endless loop is unreachable', () => {
    expect(withoutMessages(inPluscal('a: while (TRUE) { skip }; b: skip;'))).toEqual(['MP902 «b»']);
  });

  it('a label after branches that all jump is unreachable', () => {
    expect(withoutMessages(inPluscal('a: if (x = 1) { goto a } else { goto Done }; b: skip;'))).toEqual([
      'MP902 «b»',
    ]);
  });

  it('a label targeted only by unreachable gotos is unreachable', () => {
    expect(withoutMessages(inPluscal('a: goto Done; b: goto c; c: goto b;'))).toEqual([
      'MP902 «b»',
      'MP902 «c»',
    ]);
  });

  it('a goto makes its target reachable', () => {
    expect(inPluscal('a: while (TRUE) { if (x = 1) { goto b } }; b: skip;')).toEqual([]);
  });
});
