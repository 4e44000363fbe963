import { BAILOUT } from '../words/bailout.ts';
import * as functions from '../words/functions.ts';
import * as lazy from '../words/lazy.ts';
import * as order from '../words/order.ts';
import * as packing from '../words/packing.ts';
import { selected } from '../words/selection.ts';
import * as sets from '../words/sets.ts';
import type { RowLayout } from '../rows/index.ts';
import type { Code } from './code.ts';

/** An outlined function passes the postponed arguments that it has evaluated back through this. */
const filled: number[] = [];
const library = { BAILOUT, filled, selected, ...functions, ...lazy, ...order, ...packing, ...sets };

/** Turns code into a function. The text holds only numbers and our own names, never text of the spec. */
export function load(code: Code, parameters: string, rows: RowLayout): unknown {
  const source = [
    `'use strict';`,
    `const { ${Object.keys(library).join(', ')}, rows, heap } = library;`,
    ...code.prelude,
    `return (function packed(${parameters}) {`,
    'heap.resetCeiling();',
    ...code.lines,
    '});',
  ].join('\n');
  return new Function('library', 'externals', source)({ ...library, rows, heap: rows.heap }, code.externals);
}
