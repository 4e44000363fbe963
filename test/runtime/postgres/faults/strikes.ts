import { setTimeout as sleep } from 'node:timers/promises';
import { oneOf } from './cluster.ts';
import type { Cluster, Site } from './cluster.ts';

/** `recovered` resolves once the cluster works again, without the help of `victim`. */
type Strike = (recovered: (victim?: Site) => Promise<void>) => Promise<void>;

/** The kinds of fault. Each mends what it has broken. */
export function strikesOn(
  { postgres, pooler, sql, shop, sites }: Cluster,
  random: () => number,
): Record<string, Strike> {
  const relayed = sites.filter(({ relay }) => relay !== undefined);
  const configure = (change: string): Promise<unknown> =>
    sql(`alter system ${change}`).then(() => sql('select pg_reload_conf()'));
  return {
    async 'locked row'(recovered) {
      await sql('select from accounts where number = 0 for update; select pg_sleep(1.5)');
      await recovered();
    },
    async kill(recovered) {
      const victim = oneOf(sites, random);
      await shop.stop(victim.server.child, 'SIGKILL');
      await recovered(victim);
      await victim.start(victim.server.version);
    },
    async pause(recovered) {
      const victim = oneOf(sites, random);
      victim.server.child.kill('SIGSTOP');
      await recovered(victim);
      victim.server.child.kill('SIGCONT');
    },
    async restart(recovered) {
      await postgres.stop(random() < 0.5 ? 'immediate' : 'fast');
      await postgres.start();
      await recovered();
    },
    async 'silent cut'(recovered) {
      const victim = oneOf(relayed, random);
      victim.relay?.hold();
      await recovered(victim);
      victim.relay?.mend();
    },
    async 'half a request'(recovered) {
      const victim = oneOf(relayed, random);
      // A process of the older version may have nothing to write.
      await Promise.race([
        victim.relay?.holdWithin(oneOf(['paid', 'order-', 'waiting'], random)),
        sleep(1000),
      ]);
      victim.relay?.hold();
      await recovered(victim);
      victim.relay?.mend();
    },
    async cut(recovered) {
      oneOf(relayed, random).relay?.cut();
      await recovered();
    },
    async 'read-only'(recovered) {
      await configure('set default_transaction_read_only = on');
      await sleep(1000);
      await configure('reset default_transaction_read_only');
      await recovered();
    },
    async 'restart of the pooler'(recovered) {
      await pooler.restart();
      await recovered();
    },
    async 'one session ends'(recovered) {
      const text = `select pg_terminate_backend((array_agg(pid order by backend_start))[1 + $2 % nullif(count(*), 0)])
        from pg_stat_activity where application_name = $1`;
      await sql(text, [oneOf(sites, random).name, Math.floor(1000 * random())]);
      await recovered();
    },
  };
}
