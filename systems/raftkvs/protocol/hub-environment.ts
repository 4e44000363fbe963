import { NetworkError } from 'mpcal-ts/runtime';
import type { Environment, HubOptions } from 'mpcal-ts/runtime';

/**
 * The environment of a server's or client's hub. Servers fail and clients leave in normal operation, and both report a
 * lasting outage in their own words. So the hub's warnings about absent peers and mailboxes are left out. So are
 * those about full buffers, because Raft and the clients send again, and never need a whole burst.
 * @param report Gets the other warnings. By default they go to the environment, except refusals: a client reports
 * those in the errors of its requests.
 */
export function hubEnvironment(
  environment: Environment,
  report?: (problem: Error) => void,
): HubOptions['environment'] {
  const warn = (problem: Error): void => {
    const code = problem instanceof NetworkError ? problem.code : undefined;
    if (code === 'PEER_UNREACHABLE' || code === 'MAILBOX_MISSING' || code === 'BUFFER_FULL') return;
    if (report !== undefined) report(problem);
    else if (code !== 'PEER_REFUSED') environment.warn?.(problem);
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
