/**
 * Compiles steps and formulas to code that works on rows of words and creates no objects. It is a speculative fast
 * path. At an error, a side effect or a construct that it lacks, the code bails out, and the generated code runs instead.
 * So packed code never reports anything, and a failure here costs only time.
 *
 * `expressions.ts` dispatches on the kind of a node. Add a fast path for a standard operator to `standard.ts`.
 */
export { PackedCompiler } from './packed-compiler.ts';
