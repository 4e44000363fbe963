import type { Plain } from '../tla/index.ts';
import { tracingOfEnvironment } from '../tracing/index.ts';
import type { MPCalArchetype } from './archetype.ts';
import { boundValue } from './binding.ts';
import { settingsOf } from './config.ts';
import type { ContextSettings, MPCalContextConfig } from './config.ts';
import { MPCalContext } from './context.ts';
import { nodeEnvironment } from './node-environment.ts';
import { observed } from './observed-context.ts';
import type { ContextClass } from './observed-context.ts';
import { RecordedContext } from './recorded-context.ts';

type Nesting = Pick<ContextSettings, 'scheduler' | 'observer'>;

/** Set only during a synchronous call of `createNested`. */
let nesting: Nesting | undefined;

/** Calls a host's factory. The contexts that it creates get the observer, and the scheduler unless they name another. */
export function createNested<Created>(within: Nesting, create: () => Created): Created {
  const outer = nesting;
  nesting = { ...within, scheduler: within.scheduler ?? outer?.scheduler };
  try {
    return create();
  } finally {
    nesting = outer;
  }
}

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
  settings.scheduler ??= nesting?.scheduler;
  settings.observer = nesting?.observer;
  const { simulation } = settings.scheduler?.environment ?? nodeEnvironment();
  // A simulation records every context, and keeps the logs itself.
  const tracing = simulation === undefined ? (settings.tracing ?? tracingOfEnvironment()) : { directory: '' };
  const Base: ContextClass = tracing === undefined ? MPCalContext : RecordedContext;
  const Context = nesting === undefined ? Base : observed(Base);
  return new Context(id, archetype, settings, tracing ?? { directory: '' });
}
