import { nearestWord } from '../../shared/text.ts';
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

/** The spec that the options ask for. Only a process with a module of its own loads the compiler. */
export async function specOf(options: ModuleOption, host: Host): Promise<CompiledSpec> {
  if (options.module !== undefined) return (await import('./load.ts')).loadSpec(options.module, host);
  for (const [name, value] of Object.entries(options)) {
    const isMeant = /^(spec|module)/u.test(name) || nearestWord(name, ['module']) !== undefined;
    if (isMeant && (value instanceof URL || (typeof value === 'string' && /\.(ts|js|tla)$/u.test(value))))
      throw new RaftkvsError('RAFTKVS_CANNOT_START', `there is no option \`${name}\`: write \`module\``);
  }
  return shippedSpec;
}
