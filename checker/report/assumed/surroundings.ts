/**
 * The model of a resource makes some assumptions that no runtime can enforce, for example that a task's function returns.
 * They come with the resource and say nothing about this spec, so they are not notes. A verdict lists them beside the formulas
 * that it has checked.
 */
import { sentence } from '../restart-report.ts';
import type { CheckedProgram } from './checked-program.ts';
import { mayNeedFairWaits } from './fair-waits.ts';
import { smallMailboxesOf } from './small-mailboxes.ts';

/** The assumptions about a real run, with one clause for each. */
export function surroundingsOf(program: CheckedProgram): readonly string[] {
  const used = program.parameters.filter(({ mapping }) => mapping.uses !== '');
  const resources = new Set(used.map(({ model }) => model));
  const inputs = used.filter(({ model }) => model === 'Endpoint' || model === 'InputChannel');
  const request = program.model.crashes?.plan.request;
  const hasRestarts = request !== undefined && (request.most > 0 || request.deployment !== undefined);
  return [
    ...(program.hasSettings ? [] : ['the program is set up like the model (see --settings)']),
    ...sentence(
      inputs.map(({ name }) => name),
      (names) => `only the model's inputs reach ${names}`,
    ),
    ...(resources.has('Endpoint') ? ['no caller gives up'] : []),
    ...(resources.has('Task') ? ['each task returns a listed value, fails or stops at its timeout'] : []),
    ...sentence(
      smallMailboxesOf(program),
      (names) => `no sender gets further ahead in ${names} than in the model`,
    ),
    ...(mayNeedFairWaits(program) ? ['no fair branch is slower when enabled than at its other tries'] : []),
    ...(resources.has('Clock') && hasRestarts ? ['no restart sets the time back'] : []),
  ];
}
