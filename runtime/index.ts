/**
 * `mpcal-ts/runtime`, imported by generated code and host programs. It exports TLA+ values and operators (tla/), the
 * kernel that runs archetypes (kernel/), the network (net/), and resources (resources/). Add an export to the index.ts
 * of its folder.
 */
export * from './tla/index.ts';
// These replace the exports of the same names above, which trust their arguments.
export {
  canonicalFunction,
  interval,
  makeFunction,
  makeFunctionFromEntries,
  makeFunctionMany,
  makeRecord,
  makeRecordFromObject,
  makeRecursiveFunction,
  makeSet,
  makeTuple,
  makeTupleFrom,
  modelValue,
  recordMaker,
  recordShape,
  singletonFunction,
} from './tla/host/constructors.ts';
export {
  append,
  appendTo,
  bagAdd,
  bagOfAll,
  cons,
  except,
  exceptPath,
  insertAt,
  pointwise,
  pointwiseWith,
  replaceAll,
  replaceAt,
  setMap,
  setMapMany,
  snoc,
  unionWith,
} from './tla/host/operators.ts';
export * from './kernel/index.ts';
export * from './net/index.ts';
export * from './resources/index.ts';
export { clocksFeature } from './tracing/index.ts';
export type { TracingOptions } from './tracing/index.ts';
