/** The functions of catalogue/constructors.ts, without the checks that host/ adds. Generated code calls these. */
export { makeSet } from './sets/enumerated-set.ts';
export {
  makeFunction,
  makeFunctionMany,
  makeRecord,
  makeRecursiveFunction,
  makeTuple,
  recordMaker,
  singletonFunction,
} from './functions/function-literals.ts';
export { except, exceptPath } from './functions/operators.ts';
export { unionWith } from './fused.ts';
export { interval } from './integers.ts';
export { bagOfAll } from './modules/bags.ts';
export { bagAdd } from './modules/bags-ext.ts';
export { pointwise, pointwiseWith } from './modules/functions.ts';
export { appendTo, cons, insertAt, replaceAll, replaceAt, snoc } from './modules/sequences-ext.ts';
export { append } from './functions/sequences.ts';
export { setMap, setMapMany } from './sets/operators.ts';
