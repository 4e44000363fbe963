import { newOutputChannel, openNode } from 'mpcal-ts/runtime';
import type { DurableStateOptions, Instance, MPCalContext, NodeOptions, SystemNode } from 'mpcal-ts/runtime';

/** The module that parcels.tla compiles to. */
export type Compiled = Record<
  'newAParcel' | 'newAAuditor',
  (bindings: { self: string; constants?: object; params: object }) => MPCalContext
>;

export interface Parcels {
  start(id: string, input: { cents: number; isInsured: boolean }): Promise<boolean>;
  call(id: string, endpoint: 'api', request: 'ask' | 'nudge' | 'collect'): Promise<number>;
  wait(id: string): Promise<Instance>;
  get(id: string): Promise<Instance | undefined>;
  stop(id: string): Promise<boolean>;
  retry(id: string): Promise<boolean>;
  delete(id: string): Promise<boolean>;
}

export interface Depot {
  readonly node: SystemNode<string>;
  readonly parcels: Parcels;
  audit(): Promise<unknown>;
}

export interface DepotOptions extends DurableStateOptions {
  readonly place: Pick<NodeOptions<string>, 'directory' | 'storage'>;
  readonly random: () => number;
  /** False where instances cannot share a persistent variable. None may then be insured. */
  readonly hasLedger?: boolean;
  readonly patienceMilliseconds?: number;
  /** Replaces some of the right bindings. */
  readonly rebind?: (node: SystemNode<string>) => object;
}

/** Runs a node of parcels.tla. */
export async function openDepot(
  { newAParcel, newAAuditor }: Compiled,
  { place, random, hasLedger = true, patienceMilliseconds = 4000, rebind, ...options }: DepotOptions,
): Promise<Depot> {
  const node = await openNode({ self: 'depot', ...place });
  const reports = newOutputChannel({ consumer: () => undefined });
  const ledger = hasLedger ? await node.persistent('ledger', 0) : newOutputChannel();
  const charge = async (): Promise<boolean> => {
    await node.sleep(10 * random());
    if (random() < 0.3) throw new Error('declined');
    return true;
  };
  const constants = { Patience: patienceMilliseconds };
  const parcels = await node.instances('parcel', newAParcel, {
    ...options,
    constants,
    waive: hasLedger ? [] : ['ledger'],
    params: () => ({
      api: node.endpoint(),
      charge: node.task(charge, { timeoutMilliseconds: 200 }),
      clock: node.clock,
      ledger,
      reports,
      ...rebind?.(node),
    }),
    onFailure: () => undefined,
  });
  const desk = node.endpoint();
  if (hasLedger)
    node.run(newAAuditor, { self: 'auditor', constants, params: { desk, ledger } }).catch(() => undefined);
  return { node, parcels: parcels as unknown as Parcels, audit: () => desk.call(0) };
}
