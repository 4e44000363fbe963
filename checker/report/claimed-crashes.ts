/**
 * A claim says that a macro of the user's runs as a built-in resource. The model still uses that macro, so a crash loses
 * only what its operators `M_Restart` and `M_Unsent` say.
 */
import { hasBehaviour } from '../../compiler/internals.ts';
import type { BuiltModel, Placement } from '../model/index.ts';
import { sentence } from './restart-report.ts';

type Parameter = Placement['parameters'][number];

/** The ways in which a real crash may lose more than the claimed macros do. */
export function claimedCrashCaveats({ spec }: BuiltModel, placement: Placement): readonly string[] {
  const defines = ({ mapping }: Parameter, operator: 'restart' | 'unsent'): boolean =>
    spec.layout.mappingMacros.some((macro) => macro.name === mapping.claim && macro[operator] !== undefined);
  const claimed = placement.parameters.filter(
    ({ model, mapping }) => mapping.claim !== undefined && hasBehaviour(model, 'hasOwnCrashRule'),
  );
  const sending = claimed.filter((one) => defines(one, 'restart') && hasBehaviour(one.model, 'losesUnsent'));
  return [
    ...sentence(
      claimed.filter((one) => !defines(one, 'restart')).map(titleOf),
      (names) =>
        `The model does not say what a crash does to ${names}, such as losing messages. ` +
        'Map through the built-in macro. An operator M_Restart for your macro M also works, but can validate only short runs.',
    ),
    ...sentence(
      sending.filter((one) => !defines(one, 'unsent')).map(titleOf),
      (names) =>
        `The model does not let a crash lose the latest writes to ${names}. ` +
        'Map through the built-in macro, or define M_Unsent for your macro M.',
    ),
    ...sentence(
      sending
        .filter((one) => defines(one, 'unsent') && one.model === 'OutputChannel' && isShared(one, placement))
        .map(titleOf),
      (names) =>
        `The model keeps one order among a node's unsent writes to ${names}, but each process has its own queue. ` +
        'Map through the built-in macro.',
    ),
  ];
}

function titleOf({ variable, model }: Parameter): string {
  return `${variable.name} (${model})`;
}

/** True if several processes of one node map the global variable of a parameter, and may use the same element. */
function isShared({ variable, mapping }: Parameter, { nodes, resources }: Placement): boolean {
  if (mapping.variable === undefined || mapping.isOwnElement === true) return false;
  const users = new Set(
    resources.filter(({ parameter }) => parameter.variable === variable).map(({ process }) => process),
  );
  return nodes.some((processes) => processes.filter((process) => users.has(process)).length > 1);
}
