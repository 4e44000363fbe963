import type { Attempt, Resource, Value } from 'mpcal-ts/runtime';
import { Gauge } from '../../shared/gauge.ts';
import type { Description } from '../protocol/descriptions.ts';
import { ServerDetectors } from '../protocol/server-detectors.ts';

/**
 * A client's `fd`. It also suspects a former leader that has not heard of its successor. Such a server is alive, but can
 * neither answer nor redirect, and the timeout of large requests is long.
 */
export class LeaderDetectors extends ServerDetectors {
  private readonly deposed = new Map<Value, Gauge>();
  private leader: { readonly id: number; readonly term: number } | undefined = undefined;

  /** Takes the latest descriptions of the cluster's servers. */
  observe(descriptions: readonly Description[]): void {
    for (const { id, progress } of descriptions) {
      const { leader } = this;
      // A recovery may lower the terms.
      if (id === leader?.id && (progress?.term ?? 0) < leader.term) this.leader = { id, term: 0 };
      if (progress?.role !== 'leader' || progress.term <= (this.leader?.term ?? 0)) continue;
      if (leader !== undefined && leader.id !== id) this.gaugeOf(leader.id).show(true);
      this.leader = { id, term: progress.term };
    }
    for (const { id, hasLeader, progress } of descriptions) {
      const isOutranked = progress?.role === 'leader' && id !== this.leader?.id;
      if (hasLeader && !isOutranked) this.gaugeOf(id).show(false);
    }
  }

  override index(id: Value, attempt: Attempt): Resource | undefined {
    const isDeposed = this.gaugeOf(id);
    return isDeposed.read(attempt) === true ? isDeposed : super.index(id, attempt);
  }

  override readdress(id: number): void {
    this.gaugeOf(id).show(false);
    super.readdress(id);
  }

  private gaugeOf(id: Value): Gauge {
    let gauge = this.deposed.get(id);
    if (gauge === undefined) {
      this.deposed.set(id, (gauge = new Gauge()));
      gauge.show(false);
    }
    return gauge;
  }
}
