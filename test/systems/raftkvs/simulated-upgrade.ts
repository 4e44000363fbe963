import assert from 'node:assert/strict';
import { nodeEnvironment, toValue } from '../../../runtime/index.ts';
import { Gauge } from '../../../systems/shared/gauge.ts';
import type { SiteOptions } from './simulated-site.ts';

/** The spec sees these levels, by id, whatever the servers announce. It never hears those of the further servers. */
export function announcing(levels: readonly number[], founders: readonly number[]): SiteOptions {
  const versions = (): Gauge => {
    const gauge = new Gauge();
    gauge.show(toValue({ old: new Set<number>(), new: new Set(founders), levels }));
    return gauge;
  };
  return { hooks: { interpose: (name, resource) => (name === 'versions' ? versions() : resource) } };
}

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
