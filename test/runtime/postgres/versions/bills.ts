/** A program whose unit changes with its version: a euro is 1 in version 1, 100 in version 2, and so on. */
import type * as rt from '../../../../runtime/index.ts';
import type { openPostgresStorage, PostgresOptions } from '../../../../runtime/postgres/index.ts';

/** A release of the package, with bill.tla as it compiles it. */
export interface Release {
  readonly openNode: typeof rt.openNode;
  readonly nodeEnvironment: typeof rt.nodeEnvironment;
  readonly openPostgresStorage: typeof openPostgresStorage;
  readonly newABill: (bindings: { self: string; params: object }) => rt.MPCalContext;
}

export type Place = PostgresOptions & { readonly url: string };

export async function openBills(
  release: Release,
  { url, ...place }: Place,
  version: number,
  options: object | ((node: rt.SystemNode) => object) = {},
) {
  const warnings: Error[] = [];
  const failures: unknown[] = [];
  const environment = { ...release.nodeEnvironment(), warn: (warning: Error) => void warnings.push(warning) };
  const storage = await release.openPostgresStorage(url, place);
  const node = await release.openNode({ self: 'shop', storage, environment });
  const euro = 100 ** (version - 1);
  const bills = await node.instances('bill', release.newABill, {
    version,
    migrate: (stored) => {
      const amount = Number(stored.variables['amount']) * 100 ** (version - stored.version);
      return { ...stored, variables: { ...stored.variables, amount } };
    },
    params: () => ({ api: node.endpoint() }),
    onFailure: (id) => failures.push(id),
    ...(typeof options === 'function' ? (options(node) as object) : options),
  });
  return {
    node,
    bills,
    warnings,
    failures,
    /** A bill of five euros. */
    start: (id: string) => bills.start(id, { amount: 5 * euro }),
    /** Adds a euro, and gives the sum in euros. */
    add: async (id: string, op = 'add') => Number(await bills.call(id, 'api', { op, add: euro })) / euro,
  };
}
