/** The program of each node of `mpcal-ts run`. */
import { serveSupervisor } from '../../runtime/launch/running/child.ts';
import { deploymentOf, settingsFrom } from './compiled-module.ts';
import type { Inputs } from './compiled-module.ts';

serveSupervisor(async (inputs: Inputs) => deploymentOf(inputs, await settingsFrom(inputs)));
