import type { Value } from '../../../runtime/tla/index.ts';
import { asEvaluationError } from '../../../runtime/tla/index.ts';
import type { Heap } from '../words/heap.ts';
import { pack, unpack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import { ABSENT, FALSE, TRUE } from '../words/word.ts';
import type { RememberedFormula, RememberedFormulas } from './remembered-formulas.ts';
import type { Row } from './row.ts';
import type { FormulaCode, PackedCode, Speculation } from './speculation.ts';

/** Evaluates one expression on rows: with packed code if it has some, and with the generated code otherwise. */
export class RowFormula {
  private readonly heap: Heap;
  private readonly packed: PackedCode | undefined;
  private readonly remembered: RememberedFormulas;
  private readonly formula: RememberedFormula;
  /** Undefined until the first use, and null if there is no packed code. */
  private speculation: Speculation<FormulaCode> | null | undefined = undefined;

  constructor(
    heap: Heap,
    packed: PackedCode | undefined,
    remembered: RememberedFormulas,
    formula: RememberedFormula,
  ) {
    this.heap = heap;
    this.packed = packed;
    this.remembered = remembered;
    this.formula = formula;
  }

  /** For a state predicate, `after` is `before`. */
  value(before: Row, after: Row): Value {
    const word = this.speculate(before, after);
    if (word === TRUE || word === FALSE) return word === TRUE;
    return word === ABSENT ? this.remembered.evaluate(this.formula, before, after) : unpack(this.heap, word);
  }

  word(row: Row): Word {
    const word = this.speculate(row, row);
    if (word !== ABSENT) return word;
    try {
      return pack(this.heap, this.remembered.evaluate(this.formula, row, row));
    } catch (error) {
      throw asEvaluationError(error);
    }
  }

  /** Returns ABSENT if packed code cannot give the value. */
  private speculate(before: Row, after: Row): Word {
    if (this.speculation === undefined)
      this.speculation = this.packed?.formula(this.formula.index, this.formula.bound) ?? null;
    const { speculation } = this;
    if (speculation === null) return ABSENT;
    speculation.runs += 1;
    try {
      return speculation.run(before, after, speculation.args);
    } catch (error) {
      if (!speculation.recover(error)) this.speculation = null;
      return ABSENT;
    }
  }
}
