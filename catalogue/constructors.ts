/**
 * The runtime's functions that make a primitive argument, or the result of a callback, part of a new value.
 * `mpcal-ts/runtime` exports them with checks, for host programs. Generated code only ever passes TLA+ values, so it
 * takes them from the export `unchecked`.
 */
export const checkedConstructors: ReadonlySet<string> = new Set([
  'append', 'appendTo', 'bagAdd', 'bagOfAll', 'cons', 'except', 'exceptPath', 'insertAt', 'interval', 'makeFunction',
  'makeFunctionMany', 'makeRecord', 'makeRecursiveFunction', 'makeSet', 'makeTuple', 'pointwise', 'pointwiseWith',
  'recordMaker', 'replaceAll', 'replaceAt', 'setMap', 'setMapMany', 'singletonFunction', 'snoc', 'unionWith',
]); // prettier-ignore
