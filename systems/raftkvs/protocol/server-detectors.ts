import { newDummy, newFailureDetector, Resource } from 'mpcal-ts/runtime';
import type { Attempt, Environment, FailureDetectorOptions, Value } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';
import type { AddressBook } from './address-book.ts';

/** `fd` of the specification, for servers that come and go. A server without a known monitor is never suspected. */
export class ServerDetectors extends Resource {
  private readonly addresses: AddressBook;
  private readonly options: FailureDetectorOptions;
  private readonly detectors = new Map<Value, Resource>();
  private readonly unwatched = newDummy(false);

  constructor(config: RaftkvsConfig, addresses: AddressBook, environment: Environment) {
    super();
    this.addresses = addresses;
    this.options = {
      environment,
      pullIntervalMilliseconds: config.fd.pullInterval,
      // Giving up on a silent leader is of no use before another one can be elected. A refused connection counts at once.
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

  /** Looks up the server's monitor again. */
  readdress(id: number): void {
    void this.detectors.get(id)?.close();
    this.detectors.delete(id);
  }

  override commit(): void {
    // The elements take part in sections themselves.
  }

  override abort(): void {
    // The elements take part in sections themselves.
  }

  override async close(): Promise<void> {
    await Promise.all([...this.detectors.values()].map((detector) => detector.close()));
  }
}
