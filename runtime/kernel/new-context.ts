import type { Plain } from '../tla/index.ts';
import { tracingOfEnvironment } from '../tracing/index.ts';
import type { MPCalArchetype } from './archetype.ts';
import { boundValue } from './binding.ts';
import { settingsOf } from './config.ts';
import type { MPCalContextConfig } from './config.ts';
import { MPCalContext } from './context.ts';
import { nodeEnvironment } from './node-environment.ts';
import { RecordedContext } from './recorded-context.ts';

/**
 * Creates a context that runs `archetype` as process `self`. Throws a ContextConfigError if the configuration is
 * invalid.
 */
export function newMPCalContext(
  self: Plain,
  archetype: MPCalArchetype,
  ...configs: readonly MPCalContextConfig[]
): MPCalContext {
  const id = boundValue(archetype, 'self', self);
  const settings = settingsOf(configs);
  const { simulation } = settings.scheduler?.environment ?? nodeEnvironment();
  // A simulation records every context, and keeps the logs itself.
  const tracing = simulation === undefined ? (settings.tracing ?? tracingOfEnvironment()) : { directory: '' };
  return tracing === undefined
    ? new MPCalContext(id, archetype, settings)
    : new RecordedContext(id, archetype, settings, tracing);
}
