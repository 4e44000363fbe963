import { newDummy, newFailureDetector, Resource } from 'mpcal-ts/runtime';
import type { Attempt, FailureDetectorOptions, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig, ServerAddresses } from '../config/config.ts';

interface AddressBook {
  server(id: number): ServerAddresses | undefined;
}

/** The spec's `fd`, with support for membership changes. A server without a known monitor is never suspected. */
export class ServerDetectors extends Resource {
  private readonly addresses: AddressBook;
  private readonly options: FailureDetectorOptions;
  private readonly detectors = new Map<Value, Resource>();
  private readonly unwatched = newDummy(false);

  constructor(
    config: RaftkvsConfig,
    addresses: AddressBook,
    { environment, transport }: Pick<FailureDetectorOptions, 'environment' | 'transport'>,
  ) {
    super();
    this.addresses = addresses;
    this.options = {
      environment,
      transport,
      pullIntervalMilliseconds: config.fd.pullInterval,
      // Suspecting a silent leader is pointless until another can be elected. A refused connection counts immediately.
      timeoutMilliseconds: Math.max(config.fd.timeout, config.leaderElection.timeout),
    };
  }

  override index(id: Value, attempt: Attempt): Resource | undefined {
    let detector = this.detectors.get(id);
    if (detector === undefined) {
      const address = this.addresses.server(id as number)?.monitorAddr ?? '';
      if (address === '') return this.unwatched;
      detector = newFailureDetector(() => address, this.options);
      this.detectors.set(id, detector);
    }
    return detector.index(id, attempt);
  }

  /** Looks up the server's monitor again, and trusts the server until the first poll. */
  readdress(id: number): void {
    void this.detectors.get(id)?.close();
    this.detectors.delete(id);
  }

  override commit(): void {
    // Each detector commits itself.
  }

  override abort(): void {
    // Each detector aborts itself.
  }

  override async close(): Promise<void> {
    await Promise.all([...this.detectors.values()].map((detector) => detector.close()));
  }
}
