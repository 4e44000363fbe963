import { NetworkError } from 'mpcal-ts/runtime';
import type { Environment, HubOptions } from 'mpcal-ts/runtime';

/**
 * The environment of a server's or client's hub. Servers fail and clients leave in normal operation, and both report a
 * lasting outage in their own words. So the hub's warnings about absent peers and mailboxes are left out.
 */
export function hubEnvironment(environment: Environment): HubOptions['environment'] {
  const warn = (problem: Error): void => {
    const code = problem instanceof NetworkError ? problem.code : undefined;
    if (code !== 'PEER_UNREACHABLE' && code !== 'MAILBOX_MISSING') environment.warn?.(problem);
  };
  const { clock, random, defer, respond } = environment;
  return {
    clock,
    random: random.bind(environment),
    defer: defer.bind(environment),
    ...(respond === undefined ? {} : { respond: respond.bind(environment) }),
    warn,
  };
}
