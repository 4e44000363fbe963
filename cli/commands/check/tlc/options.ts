import type { Argv } from 'yargs';
import { countOf } from '../../../checking/amounts.ts';
import { UsageError } from '../../../failures.ts';
import { numberOption, textOption } from '../../../options.ts';
import type { DistributedRequest } from './distributed.ts';

/** The arguments of `check` that concern TLC. */
export interface TlcArguments {
  readonly engine: string;
  readonly 'tlc-distributed': number | undefined;
  readonly 'tlc-host': string | undefined;
  readonly 'tlc-port': number | undefined;
  readonly 'tlc-fpsets': number | undefined;
  readonly 'tlc-wait': number | undefined;
}

export function withTlcOptions<T>(yargs: Argv<T>): Argv<T & TlcArguments> {
  return yargs
    .option('engine', {
      choices: ['own', 'tlc'] as const,
      default: 'own',
      requiresArg: true,
      describe: 'Use tlc to search with TLC; set TLA2TOOLS_JAR to the path of tla2tools.jar',
    })
    .option(
      'tlc-distributed',
      numberOption(
        "Run TLC's distributed mode with this many local workers, each with --workers threads; safety only",
      ),
    )
    .option('tlc-host', textOption('Host name at which remote workers can reach this machine'))
    .option('tlc-port', numberOption("Port of TLC's coordinator; by default 10997"))
    .option('tlc-fpsets', numberOption('Wait for this many fingerprint sets on other machines'))
    .option(
      'tlc-wait',
      numberOption(
        `Give up if the coordinator is not ready after this many seconds; by default ${usualWaitSeconds}`,
      ),
    );
}

/** Allows time to compute the initial states and to start remote fingerprint sets. */
const usualWaitSeconds = 300;

/** Reads the options of TLC's distributed mode. Returns undefined if that mode is off. Throws UsageError. */
export function distributedOf(args: TlcArguments): DistributedRequest | undefined {
  const localWorkers = args['tlc-distributed'];
  const host = args['tlc-host'];
  const others = (['tlc-host', 'tlc-port', 'tlc-fpsets', 'tlc-wait'] as const).filter(
    (name) => args[name] !== undefined,
  );
  if (localWorkers === undefined) {
    if (others[0] === undefined) return undefined;
    throw new UsageError(`--${others[0]} needs --tlc-distributed N.`);
  }
  if (args.engine !== 'tlc') throw new UsageError('--tlc-distributed needs --engine tlc.');
  if (!Number.isSafeInteger(localWorkers) || localWorkers < 0 || localWorkers > 256)
    throw new UsageError('--tlc-distributed: expected a number of workers from 0 to 256');
  if (localWorkers === 0 && host === undefined)
    throw new UsageError('--tlc-distributed 0 needs --tlc-host, so that remote workers can join');
  // The host name ends up in shell commands that users copy.
  if (host !== undefined && !/^[\w.:-]+$/.test(host))
    throw new UsageError(`--tlc-host: expected the name or address of this machine, not ${host}`);
  if (args['tlc-fpsets'] !== undefined && host === undefined)
    throw new UsageError('--tlc-fpsets needs --tlc-host, so that other machines can connect');
  const port = countOf('--tlc-port', args['tlc-port']);
  if (port !== undefined && port > 65_535)
    throw new UsageError('--tlc-port: expected a port from 1 to 65535');
  return {
    localWorkers,
    host,
    port,
    fingerprintSets: countOf('--tlc-fpsets', args['tlc-fpsets']) ?? 0,
    waitSeconds: countOf('--tlc-wait', args['tlc-wait']) ?? usualWaitSeconds,
  };
}
