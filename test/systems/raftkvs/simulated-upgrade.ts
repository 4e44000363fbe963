import assert from 'node:assert/strict';
import { nodeEnvironment, toValue } from '../../../runtime/index.ts';
import { Gauge } from '../../../systems/shared/gauge.ts';
import type { SiteOptions } from './simulated-site.ts';

/** The servers inherit their directories from the first version, and take each other for that version until a time. */
export function upgradeAt(milliseconds: number, founders: readonly number[]): SiteOptions {
  const all = new Set(founders);
  const none = new Set<number>();
  const versions = (): Gauge => {
    const { clock } = nodeEnvironment();
    const gauge = new Gauge();
    const levels = founders.map(() => 4);
    const upgrade = (): void => gauge.show(toValue({ old: none, new: all, levels }));
    gauge.show(toValue({ old: all, new: none, levels: [] }));
    if (clock.nowMilliseconds() >= milliseconds) upgrade();
    else clock.setTimer(milliseconds - clock.nowMilliseconds(), upgrade);
    return gauge;
  };
  return {
    hooks: { interpose: (name, resource) => (name === 'versions' ? versions() : resource) },
    beforeStart: () => {
      const { simulation } = nodeEnvironment();
      assert.ok(simulation !== undefined);
      const open = simulation.openStorage.bind(simulation);
      simulation.openStorage = async (directory) =>
        Object.assign(await open(directory), { origin: 'upgrade' });
    },
  };
}
