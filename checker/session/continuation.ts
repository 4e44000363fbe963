import type { BuiltModel, Formula, State } from '../model/index.ts';
import { partsOfFormula, withChanges } from '../model/index.ts';
import { Progression } from '../model/progression.ts';

/**
 * The model of all behaviours that begin with `states`. Its only initial state is the last of them, and its temporal
 * formulas say what is left to hold from there. For example, `<>Done` is settled if Done held on the way.
 */
export function continuationOf(model: BuiltModel, states: readonly State[]): BuiltModel {
  const progress = new Progression();
  const remainder = (formula: Formula): Formula =>
    states.slice(1).reduce((rest, next, at) => progress.after(rest, states[at] as State, next), formula);
  // A search may invalidate states, but not values.
  const start = model.valuesOf(states.at(-1) as State).slice();
  const changes: Partial<BuiltModel> = {
    initialStates: (visit) => visit(model.stateOf(start)),
    properties: model.properties.map((property) => ({
      ...property,
      formula: remainder(property.formula),
      whole: property.formula,
    })),
    assumedFormulas: model.assumedFormulas.map((formula) => ({
      ...remainder(formula),
      // Under SYMMETRY, the check must still know if this is fairness to a single value.
      bound: partsOfFormula(formula).flatMap(({ bound = [] }) => bound),
    })),
    // These are claims about the whole state space.
    postconditions: [],
    possible: [],
    isContinuation: true,
  };
  return withChanges(model, changes);
}
