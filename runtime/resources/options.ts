import { nodeEnvironment } from '../kernel/index.ts';
import type { Scheduler } from '../kernel/index.ts';
import { optionCheck } from '../option-faults.ts';
import type { OptionCheck } from '../option-faults.ts';
import { ResourceError } from './errors.ts';

/** A warning goes to the environment that the options name, directly or through their scheduler or hub. */
export const checkResourceOptions: OptionCheck = optionCheck(
  (message) => new ResourceError('RESOURCE_BAD_OPTION', message),
  ({ environment, scheduler, hub }) =>
    environment ??
    ((scheduler ?? hub) as Pick<Scheduler, 'environment'> | undefined)?.environment ??
    nodeEnvironment(),
);
