import { isDeepStrictEqual } from 'node:util';
import { startOurStore } from './in-process.ts';
import { Session } from './session.ts';
import { revisionOf } from './steps.ts';
import type { Exchange, Message, Step } from './steps.ts';
import { startEtcdStore } from './stores.ts';

export interface Comparison {
  /** The steps, with etcd's answers. They end at the first difference. */
  readonly exchanges: readonly Exchange[];
  /** Our answer to the last step, if it differs. */
  readonly ours?: Message;
}

/** Gives the same steps to a new etcd and a new raftkvs. */
export async function compare(steps: Iterator<Step, unknown, Message>): Promise<Comparison> {
  const stores = await Promise.all([startEtcdStore(1), startOurStore()]);
  const sessions = stores.map(({ addresses: [leader] }) => new Session(leader as string));
  const exchanges: Exchange[] = [];
  try {
    for (let next = steps.next(); !next.done;) {
      const step = next.value;
      const [answer, ours] = (await Promise.all(sessions.map((one) => one.perform(step)))) as [
        Message,
        Message,
      ];
      exchanges.push({ step, answer });
      if (!isDeepStrictEqual(answer, ours) || 'broken' in answer) return { exchanges, ours };
      next = steps.next(answer);
    }
    return { exchanges };
  } finally {
    for (const session of sessions) session.close();
    await Promise.all(stores.map((store) => store.stop()));
  }
}

const shrinkingMilliseconds = 30_000;

/** Looks for fewer steps after which the last one still differs. Each attempt needs new stores, so time is limited. */
export async function shrunk(difference: Comparison): Promise<Comparison> {
  const end = performance.now() + shrinkingMilliseconds;
  let best = difference;
  const tryOnly = async (kept: (exchange: Exchange, index: number) => boolean): Promise<boolean> => {
    const { exchanges } = best;
    const steps = exchanges.filter((one, index) => kept(one, index) || one === exchanges.at(-1));
    const attempt = await compare(steps.map(({ step }) => step).values());
    const differs = attempt.ours !== undefined && attempt.exchanges.length === steps.length;
    if (differs) best = attempt;
    return differs;
  };
  const effective = withEffect(difference.exchanges);
  await tryOnly((exchange) => effective.has(exchange));
  for (let size = best.exchanges.length >> 1; size > 0; size >>= 1) {
    for (let first = 0; first < best.exchanges.length - 1 && performance.now() < end;)
      if (!(await tryOnly((_, index) => index < first || index >= first + size))) first += size;
  }
  return best;
}

function withEffect(exchanges: readonly Exchange[]): Set<Exchange> {
  let revision = 1;
  const hasEffect = ({ step: [call], answer }: Exchange): boolean => {
    const before = revision;
    revision = Math.max(revision, revisionOf(answer));
    return revision > before || (!('code' in answer) && /Compact|Grant|Revoke|KeepAlive|Watch/u.test(call));
  };
  return new Set(exchanges.filter(hasEffect));
}

export function reproducer({ exchanges }: Comparison): string {
  return exchanges.map(({ step: [call, request] }) => `  ${call} ${JSON.stringify(request)}`).join('\n');
}
