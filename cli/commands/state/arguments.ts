/** The command line of `mpcal-ts state`. index.ts describes each option. */
import type { InstanceStatus } from '../../../runtime/node/instances/table.ts';
import type { ModulePathArgument } from '../../options.ts';

export interface StateArguments extends ModulePathArgument {
  readonly source: string;
  readonly id: string | undefined;
  readonly name: string | undefined;
  readonly status: InstanceStatus | undefined;
  readonly label: string | undefined;
  readonly after: string | undefined;
  readonly limit: number | undefined;
  readonly schema: string | undefined;
  readonly count: boolean;
  readonly json: boolean;
  readonly spec: string | undefined;
  readonly module: string | undefined;
  readonly const: string[];
  readonly archetype: string | undefined;
}
