import { expect, it } from 'vitest';
import { uniformWriter } from '../../../checker/trace/quint-values.ts';
import { parseTlaValue } from '../../../runtime/index.ts';

/** The forms of the values of one variable, in short. */
function formsOf(texts: readonly string[]): string {
  const values = texts.map((text) => parseTlaValue(text));
  return JSON.stringify(values.map(uniformWriter(values)))
    .replace(/\{"#bigint":"(\d+)"\}/g, '$1')
    .replaceAll('"', '');
}

it.each([
  ['a sequence is a list', ['<<>>', '<<1, 2>>'], '[[],[1,2]]'],
  ['a tuple of different kinds is a tuple', ['<<1, "a">>'], '[{#tup:[1,a]}]'],
  ['a function on strings that starts empty is a map', ['<<>>', '[a |-> 1]'], '[{#map:[]},{#map:[[a,1]]}]'],
  ['so is one that only grows', ['[a |-> 1]', '[a |-> 1, b |-> 2]'], '[{#map:[[a,1]]},{#map:[[a,1],[b,2]]}]'],
  ['so is one that is on 1..n at times', ['<<"a">>', '(2 :> "a")'], '[{#map:[[1,a]]},{#map:[[2,a]]}]'],
  ['a field keeps its form', ['[f |-> <<>>]', '[f |-> (2 :> 0)]'], '[{f:{#map:[]}},{f:{#map:[[2,0]]}}]'],
  ['the elements of a function share a form', ['<<<<>>, (2 :> 0)>>'], '[[{#map:[]},{#map:[[2,0]]}]]'],
  ['messages stay records', ['{[a |-> 1]}', '{[a |-> 1, b |-> 2]}'], '[{#set:[{a:1}]},{#set:[{a:1,b:2}]}]'],
  ['a model value is a string', ['(ann :> {bob})'], '[{#map:[[ann,{#set:[bob]}]]}]'],
])('in ITF for Quint, %s', (_, texts, expected) => {
  expect(formsOf(texts)).toBe(expected);
});
