import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { PluginBuild } from 'esbuild';
import { compiledText, edited, specText } from '../../../specs/compiled-spec.ts';
import type { Shop } from '../../../systems/orders/shop.ts';
import { unitsPerCent } from './ledger.ts';

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** specs/orders, which also books each payment, shipment and refund. */
function specOf(version: number): string {
  const entry = `ledger := <<self, state, order.cents \\div ${unitsPerCent(version)}>>;`;
  const additions = [
    ['ref refund, ref clock, order', ', ref ledger'],
    ['time = NewClock(EndOfTime)', ', entries = <<>>'],
    ['cents |-> 100]', ', ref entries'],
    ['mapping time via Clock', ' mapping entries via Statements'],
    ...['paid', 'shipped', 'refunded'].map((state) => [`state := "${state}";`, entry] as const),
  ] as const;
  return additions.reduce(
    (text, [after, more]) => edited(text, after, after + more),
    specText('orders/orders.tla'),
  );
}

/** Makes the program `server-VERSION`: the server of systems/orders, with that spec and the host from this folder. */
export async function bundleVersion(shop: Shop, version: number): Promise<void> {
  const server = pathOf('../../../../systems/orders/server.ts');
  const texts = {
    [server]: edited(readFileSync(server, 'utf8'), 'Number(PATIENCE)', 'Number(PATIENCE), disk.storage'),
    [pathOf('../../../../systems/orders/host.ts')]: `export * from ${JSON.stringify(pathOf('host.ts'))};`,
    [pathOf('../../../../generated/orders/orders.ts')]: compiledText('orders', specOf(version)).typescript,
  };
  const setup = (build: PluginBuild): void =>
    build.onLoad({ filter: /orders/ }, ({ path }) => {
      const contents = texts[path];
      return contents === undefined ? undefined : { contents, loader: 'ts' };
    });
  await shop.bundleWith({
    entryPoints: { [`server-${version}`]: server },
    plugins: [{ name: 'version', setup }],
  });
}
