/** A script for etcdctl. The scenes run in order on a new store. None depends on the machine's speed for its output. */
import { waitUntil } from '../../../../tools/bench/raftkvs/processes.ts';
import type { Terminal } from './etcdctl.ts';

type Scene = (terminal: Terminal) => Promise<void>;

async function grant(t: Terminal, seconds: number): Promise<string> {
  return (await t.run(`lease grant ${seconds}`)).split(' ')[1] as string;
}

/** Waits until a lock or an election has this many candidates. */
function candidates(t: Terminal, name: string, count: number): Promise<void> {
  const keys = async () => (await t.peek(`get ${name}/ --prefix --keys-only`)).match(/.+/gu) ?? [];
  return waitUntil(
    `finding ${count} candidates for ${name}`,
    20_000,
    async () => (await keys()).length === count,
  );
}

const txn = (t: Terminal, compare: string, success: string, failure = '', line = 'txn'): Promise<string> =>
  t.run(line, [compare, success, failure].map((part) => (part === '' ? '\n' : `${part}\n\n`)).join(''));

const withoutRepeats = (text: string): string => text.replaceAll(/^(.+\n)\1+/gmu, '$1');

export const scenes: Readonly<Record<string, Scene>> = {
  async put(t) {
    await t.runAll(`
      get none -w json
      put fruit/pear green
      put fruit/apple red -w json
      put fruit/cherry red --prev-kv
      put fruit/apple yellow --prev-kv
      put fruit/apple amber --prev-kv -w json
      put fruit/pear --ignore-value --prev-kv -w fields
      put fruit0 ''
      put 'größe 😀' 'zwei Wörter'
      put -- -dash -1
      ! put '' value
      ! put none --ignore-value
      ! put none value --ignore-lease
      ! put none value --lease 1234`);
    await t.run('put bytes', '\0\xff\xc3\n\x80');
    await t.run('put large', 'x'.repeat(1_000_000));
    t.note(`${(await t.peek('get large --print-value-only')).length} bytes`);
    await t.run('! put large', 'x'.repeat(1_600_000));
    await t.run('del large');
  },

  async get(t) {
    await t.runAll(`
      get fruit/apple
      get fruit/apple -w json
      get fruit/apple -w fields
      get fruit0 -w json
      get bytes --hex
      get 'größe 😀' --print-value-only
      get fruit/apple fruit/pear
      get fruit/pear fruit/apple -w json
      get fruit/ --prefix --consistency s
      get '' --prefix --keys-only
      get '' --from-key --keys-only -w json
      get fruit/c --from-key --consistency l
      get fruit --prefix --limit 2 -w json
      get fruit --prefix --limit 4 -w json
      get fruit --prefix --order DESCEND --limit 3
      get fruit --prefix --sort-by KEY --order ASCEND
      get fruit --prefix --sort-by CREATE
      get fruit --prefix --sort-by CREATE --limit 1 -w json
      get fruit --prefix --sort-by CREATE --order ASCEND --limit 1
      get fruit --prefix --sort-by MODIFY --order DESCEND
      get fruit --prefix --sort-by VERSION --order DESCEND
      get fruit --prefix --sort-by VALUE --keys-only
      get fruit --prefix --sort-by VALUE --limit 2
      get fruit/apple --rev 1 -w json
      get fruit/apple --rev 5 -w json
      get fruit --prefix --rev 4 --sort-by VALUE --order DESCEND
      get fruit/apple --rev -1
      ! get fruit/apple --rev 1000
      ! get ''`);
    // etcdctl has this flag from 3.5 on.
    if ((await t.peek('get --help')).includes('--count-only'))
      await t.run('get fruit --prefix --count-only -w fields');
  },

  async del(t) {
    for (const key of 'abcdef') await t.peek(`put z/${key} ${key}`);
    await t.runAll(`
      del none -w json
      del z/a
      del z/b --prev-kv -w fields
      del z/d z/c
      del z/c z/e --prev-kv
      del z/f --from-key -w json
      del z/ --prefix --prev-kv -w json
      get z/ --prefix --rev 19
      put z/a again
      get z/a -w json
      ! del ''`);
  },

  async txn(t) {
    await txn(t, '', '');
    await txn(t, 'create("t") = "0"', 'put t one\nget t', 'get t');
    await txn(t, 'create("t") = "0"', 'put t two', 'get t\ndel none', 'txn -w json');
    await txn(
      t,
      'value("t") = "one"\nversion("t") < "2"',
      'put t "two words"\nput u 1\nget t v',
      '',
      'txn -w json',
    );
    await txn(
      t,
      'mod("t") > "1"\nvalue("u") != "2"',
      'del u --prev-kv\nput t 3 --prev-kv',
      '',
      'txn -w fields',
    );
    await txn(t, 'value("none") != "x"', 'put t no', 'get fruit/ --prefix --limit 2 --keys-only');
    await txn(t, 'value("t") > "2"\nvalue("t") < "30"', 'get t --rev 24', '', 'txn -i');
    await txn(t, '', 'put "\\xff\\x00" "\\xfe"\nput "\\xc3" ""\nget g --from-key', '', 'txn --hex');
    await txn(t, '', 'put t 1\nput t 2', '', '! txn');
    await txn(t, '', 'del t --prefix\nput t 2', '', '! txn');
    await txn(t, '', 'put t 4\nput u 1 --lease 1234', '', '! txn');
    await txn(t, '', 'put t 4\nget t --rev 1000', '', '! txn');
    const puts = (count: number) => Array.from({ length: count }, (_, n) => `put many/${n} ${n}`).join('\n');
    await txn(t, '', puts(129), '', '! txn');
    await txn(t, '', puts(128));
    await t.runAll('get many/ --prefix --limit 1 -w json\ndel many/ --prefix\nget t -w json');
  },

  async lease(t) {
    await t.run('lease list');
    const long = await grant(t, 9000);
    // An etcd follower lists several leases in a random order.
    await t.runAll('lease list\nlease list -w json');
    const short = await grant(t, 1000);
    await t.runAll(`
      ! lease grant 9000000001
      put l/1 one --lease ${long}
      put l/2 two --lease ${long}
      put l/3 three --lease ${long}
      lease timetolive ${long}
      lease timetolive ${long} --keys
      put l/1 moved --lease ${short} --prev-kv -w json
      put l/2 kept --ignore-lease
      put l/3 --ignore-value
      put l/4 four --lease ${long}
      ! put l/2 both --ignore-lease --lease ${long}
      get l/ --prefix -w json
      lease timetolive ${short} --keys -w json
      lease timetolive ${short} --keys -w fields
      lease keep-alive --once ${long}
      lease keep-alive --once ${short} -w json
      lease revoke ${long}
      get l/ --prefix -w json
      ! lease revoke ${long}
      lease timetolive ${long} --keys
      lease timetolive ${long} -w json
      ! lease keep-alive --once ${long}
      lease keep-alive ${long}
      del l/1
      lease timetolive ${short} --keys
      lease revoke ${short} -w json
      lease list
      lease grant 1 -w json
      lease grant 5000 -w fields
      lease grant 0`);
  },

  async 'lease keep-alive, and expiry'(t) {
    const watch = t.start(`watch e/ --prefix --prev-kv -w json --rev ${(await t.revision()) + 3}`);
    const lease = await grant(t, 3);
    const renewing = t.start(`lease keep-alive ${lease}`);
    await t.runAll(`put e/2 two --lease ${lease}\nput e/1 one --lease ${lease}`);
    // Renewals are at least a second apart.
    await renewing.prints(/(.*keepalived.*\n){4}/u);
    await t.run('get e/ --prefix');
    const renewed = performance.now();
    await t.run(`lease keep-alive --once ${lease}`);
    await t.end(renewing, 'SIGKILL', withoutRepeats);
    await watch.prints(/\n/u);
    t.note(`expired early: ${performance.now() - renewed < 3000}`);
    await t.end(watch, 'SIGKILL');
    await t.runAll(`get e/ --prefix -w json\nlease timetolive ${lease}`);
  },

  async 'watch of the history'(t) {
    const start = (await t.revision()) + 1;
    await t.runAll('put w/a 1\nput w/b 2\nput w/a 3\ndel w/ --prefix');
    await txn(t, '', 'put w/b 4\nput w/a last');
    const lines = [
      `w/a --rev ${start}`,
      `w/a --rev ${start + 1} --prev-kv`,
      `w/ --prefix --rev ${start} --prev-kv`,
      `w/ --prefix --rev ${start} --prev-kv -w json`,
      `w/a w/b --rev ${start} -w fields`,
      `'' --prefix --rev 1`,
      `w/a --rev ${start} -- sh -c 'env | grep ^ETCD_WATCH | sort'`,
    ];
    for (const watch of lines.map((line) => t.start(`watch ${line}`))) {
      const isExec = watch.child.spawnargs.includes('sh');
      await watch.prints(isExec ? /VALUE="last"\n/u : /\nlast\n|bGFzdA.*\n|"last"\n"Lease" : 0\n/u);
      await t.end(watch, 'SIGKILL');
    }
    await t.run('! watch b a');
  },

  async 'watch of new changes'(t) {
    const start = (await t.revision()) + 1;
    const json = t.start(`watch n/ --prefix --prev-kv -w json --rev ${start}`);
    const future = t.start(`watch n/a --rev ${start + 2}`);
    const exec = t.start(
      `watch n/ --prefix --rev ${start} -- sh -c 'echo ran $ETCD_WATCH_REVISION $ETCD_WATCH_KEY'`,
    );
    for (const [index, line] of ['put n/a 1', 'put n/b 2', 'put n/a 3', 'del n/ --prefix'].entries()) {
      await t.run(line);
      await json.prints(new RegExp(`(.*\\n){${index + 1}}`, 'u'));
      await exec.prints(new RegExp(`ran ${start + index} `, 'u'));
    }
    await future.prints(/DELETE\nn\/a\n\n/u);
    await exec.prints(new RegExp(`ran ${start + 3} "n/b"\\n`, 'u'));
    for (const watch of [json, future, exec]) await t.end(watch, 'SIGINT');
  },

  async 'watch -i'(t) {
    const watch = t.start('watch -i');
    watch.child.stdin.write('watch i/a\nprogress\n');
    await watch.prints(/progress notify.*\n/u);
    await t.run('put i/a 1');
    await watch.prints(/i\/a\n1\n/u);
    watch.child.stdin.write('watch --prefix --prev-kv j/\nprogress\n');
    await watch.prints(/1\n(progress notify.*\n){2}/u);
    await t.runAll('put j/a 1\nput j/a 2');
    await watch.prints(/j\/a\n2\n/u);
    await t.run('del i/a');
    await watch.prints(/DELETE\ni\/a\n\n/u);
    await t.end(watch, 'SIGTERM');
  },

  async compaction(t) {
    await t.runAll('put c 1\nput c 2\nput c 3\nput c last');
    const now = await t.revision();
    await t.runAll(`
      ! compaction ${now + 1}
      compaction ${now - 2}
      ! compaction ${now - 2}
      ! compaction ${now - 3}
      get c --rev ${now - 2} -w json
      ! get c --rev ${now - 3}
      ! watch c --rev ${now - 3}
      ! watch c --rev 1 -w json`);
    await txn(t, '', 'get c --rev 2', '', '! txn');
    const watch = t.start(`watch c --rev ${now - 2}`);
    await watch.prints(/last\n/u);
    await t.end(watch, 'SIGKILL');
    await t.runAll(
      `compact ${now} --physical\nget '' --prefix --rev ${now} -w json\n! get c --rev ${now - 1}`,
    );
  },

  async lock(t) {
    await t.run(`lock m -- sh -c 'echo $ETCD_LOCK_KEY $ETCD_LOCK_REV'`);
    await t.run('! lock m false');
    const holder = t.start('lock m');
    await holder.prints(/\n\n/u);
    const second = t.start(`lock m -- sh -c 'echo second $ETCD_LOCK_REV'`);
    await candidates(t, 'm', 2);
    const quitter = t.start('lock m');
    await candidates(t, 'm', 3);
    const last = t.start('lock m');
    await candidates(t, 'm', 4);
    await t.end(quitter, 'SIGINT', (text) => text.replaceAll(/.*"warn".*\n/gu, ''));
    await t.run('get m/ --prefix --sort-by CREATE');
    t.note(`the waiters have printed "${second.output}${last.output}"`);
    await t.end(holder, 'SIGINT');
    await t.end(second);
    await last.prints(/\n\n/u);
    await t.end(last, 'SIGTERM');
    await t.run('get m/ --prefix -w json');
  },

  async 'lock whose holder is killed or revoked'(t) {
    const holder = t.start('lock k --ttl 3');
    await holder.prints(/\n\n/u);
    const waiter = t.start('lock k --ttl 3');
    await candidates(t, 'k', 2);
    await t.end(holder, 'SIGKILL');
    await waiter.prints(/\n\n/u);
    await t.run('get k/ --prefix');
    await t.run(`lease revoke ${waiter.output.trim().slice('k/'.length)}`);
    await t.end(waiter);
  },

  async elect(t) {
    const first = t.start('elect v one');
    await first.prints(/one\n/u);
    const observer = t.start('elect -l v');
    await observer.prints(/one\n/u);
    const second = t.start('elect v two');
    await candidates(t, 'v', 2);
    t.note(`the second candidate has printed "${second.output}"`);
    await t.end(first, 'SIGINT');
    await Promise.all([second, observer].map((command) => command.prints(/two\n/u)));
    await t.end(second, 'SIGTERM');
    const third = t.start('elect v three');
    await Promise.all([third, observer].map((command) => command.prints(/three\n/u)));
    await t.end(observer, 'SIGINT');
    await t.end(third, 'SIGINT');
    await t.run('get v/ --prefix -w json');
  },

  /** Names, versions, sizes and indexes are each store's own, so this compares the shape of the lines. */
  async 'member list, endpoint status and endpoint health'(t) {
    const shape = (text: string): string =>
      text
        .replaceAll(/(?:\w+:\/\/)?127\.0\.0\.1:\d+/gu, 'URL')
        .replaceAll(/(?<=started, )[^,]+|(?<=took = ).*|\b[\d.]+ [kM]?B\b|\b[\da-f][\da-f.]*\b/gu, 'X')
        .split(/(?<=\n)/u)
        .sort()
        .join('');
    const endpoints = ['status', 'status --cluster', 'health', 'health --cluster'].map(
      (rest) => `endpoint ${rest}`,
    );
    for (const line of ['member list', ...endpoints]) await t.end(t.start(line), undefined, shape);
    await t.end(t.start(`endpoint status --endpoints http://${t.address}/`), undefined, shape);
  },
};
