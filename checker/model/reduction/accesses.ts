/** Tells the ledger what processes read. Whatever code names or touches counts as read; writes show in the successors. */
import type { ModelDeclaration, ModelVariable } from '../../../compiler/internals.ts';
import { slotOf } from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../executable-model.ts';
import { ownersAmong } from '../machine/machine.ts';
import type { Ledger } from './ledger.ts';
import { READ } from './ledger.ts';
import type { Mentions } from './mentions.ts';

/** Notes the named variables now, and the accesses through references when the model makes them. */
export function noteReads(model: ExecutableModel, mentions: Mentions, ledger: Ledger): void {
  const { layout, population } = model.parts;
  const { rows, machine } = model.engine;
  const note = (process: number, parts: readonly number[]): void => {
    for (const part of parts) ledger.note(process, part, READ);
  };
  const processes = new Map(population.places.map(({ base }, process) => [base, process]));
  machine.onTouch = (base, slot, key) => note(processes.get(base) as number, rows.partsAt(slot, key));
  const ofProcedures = layout.procedures.flatMap((body) => [
    ...mentions.inBody(body),
    ...mentions.inInitialValues(body),
  ]);
  population.places.forEach(({ declaration, base, self }, process) => {
    const { body } = layout.declarations[declaration] as ModelDeclaration;
    for (const { variable, way } of [...mentions.inBody(body), ...ofProcedures]) {
      const key = way === 'self' && variable.place.kind === 'shared' ? self : undefined;
      note(process, way === 'any' ? partsOf(model, variable) : rows.partsAt(slotOf(variable, base), key));
    }
  });
}

/** The parts of a variable, of all processes that have it. */
export function partsOf({ parts, engine }: ExecutableModel, variable: ModelVariable): readonly number[] {
  const { place } = variable;
  const owned = place.kind === 'shared' ? [place] : ownersAmong(variable, parts.population.places);
  return owned.flatMap(({ slot }) => engine.rows.partsAt(slot, undefined));
}
