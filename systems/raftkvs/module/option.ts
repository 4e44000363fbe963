import { guarded, optionFaults } from '../../../runtime/option-faults.ts';
import type { Rules } from '../../../runtime/option-faults.ts';
import { RaftkvsError } from '../errors.ts';
import { shippedSpec } from './compiled-spec.ts';
import type { CompiledSpec, Host } from './compiled-spec.ts';

export interface ModuleOption {
  /**
   * The path of a raftkvs.ts that `mpcal-ts compile` wrote, with its source map beside it. It runs instead of the
   * package's own. If it is stale or does not fit, the call rejects with RAFTKVS_CANNOT_START before it opens anything.
   */
  readonly module?: string | URL | undefined;
}

const rules: Rules<ModuleOption> = {
  module: {
    aliases: ['spec', 'specPath', 'specFile', 'modulePath', 'moduleFile'],
    resembles: (value) =>
      value instanceof URL || (typeof value === 'string' && /\.(ts|js|tla)$/u.test(value)),
  },
};

/** The spec that the options ask for. Only a process with a module of its own loads the compiler. */
export async function specOf(options: ModuleOption, host: Host): Promise<CompiledSpec> {
  if (options.module !== undefined) return (await import('./load.ts')).loadSpec(options.module, host);
  const fault = optionFaults(options, rules, guarded).find(({ isUnknown }) => isUnknown);
  if (fault !== undefined)
    throw new RaftkvsError('RAFTKVS_CANNOT_START', `there is no option \`${fault.name}\`: write \`module\``);
  return shippedSpec;
}
