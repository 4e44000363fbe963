import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { State } from '../../../../checker/model/index.ts';
import { fromValue, toTlaString } from '../../../../runtime/index.ts';
import { modelOf } from '../../../checker/model/specs.ts';
import { specText } from '../../../specs/compiled-spec.ts';
import { eventually, sharesIn } from '../accounts.ts';
import { testDatabase } from '../database.ts';
import { recordedId, span } from './recorder.ts';
import type { Entry } from './recorder.ts';
import { launcherOf, open, present } from './releases.ts';

/** The entry that a step of the spec needs in the log. The other steps are not logged. */
const eventOfStep = `LET The(set) == CHOOSE one \\in set : TRUE IN
  IF sessions' \\ sessions # {} THEN <<"join", The(sessions' \\ sessions)>>
  ELSE IF sessions' # sessions THEN <<"end", The(sessions \\ sessions')>>
  ELSE IF silent' # silent THEN <<"pause", The(silent' \\ silent)>>
  ELSE IF lock' # lock THEN (IF lock = Nobody THEN <<"take", lock'>> ELSE <<"unlock", lock>>)
  ELSE IF row' # row THEN <<"commit", The({m \\in Members : request'[m] # request[m]}), row'.program.version, Len(row'.served)>>
  ELSE IF outcome' # outcome THEN <<outcome', current'.version>>
  ELSE <<>>`;

/** Searches for a behaviour that has exactly these events, each within its span. Returns the first that none reaches. */
function unexplained(log: readonly Entry[]): Entry['event'] | undefined {
  const entries = log.toSorted((a, b) => a.to - b.to);
  const members = entries.flatMap(({ event }) => (event[0] === 'join' ? [event[1]] : [])).join();
  const model = modelOf({
    spec: specText('handover/handover.tla').replace('MODULE handover', 'MODULE Spec'),
    config: `SPECIFICATION Spec CONSTANTS Members = {${members}} Late = {${members}} Changed = {} Strict = {} Reliable = {} Callers = {1, 2, 3}
      Calls = 1000 Rebalances = TRUE Lease = 1 Takeover = 1 MostCommits = 1000 MostDelays = 0`,
  });
  const eventOf = model.traceExpression(eventOfStep);
  const stack: [State, left: readonly Entry[]][] = [];
  const seen = new Set<string>();
  let fewest: readonly Entry[] = entries;
  model.initialStates((state) => stack.push([[...state], entries]));
  for (let top = stack.pop(); top !== undefined && fewest.length > 0; top = stack.pop()) {
    const [state, left] = top;
    if (left.length < fewest.length) fewest = left;
    const due = left.filter(({ from }) => from <= (left[0] as Entry).to);
    const key = [
      left.length,
      ...due.map(({ to }) => to),
      ...model.valuesOf(state).map((value) => toTlaString(value)),
    ].join();
    if (seen.size === seen.add(key).size) continue;
    const successors: State[] = [];
    model.successors(state, (next) => successors.push([...next]));
    for (const next of successors) {
      const event = (fromValue(eventOf(state, next)) as Entry['event']).join();
      const entry = due.find((one) => one.event.join() === event);
      if (event === '' || entry !== undefined) stack.push([next, left.filter((one) => one !== entry)]);
    }
  }
  return fewest[0]?.event;
}

it('the log of three versions under a kill, a pause and rollbacks is a behaviour of specs/handover', async () => {
  const database = testDatabase();
  const place = { url: database.url, schema: database.schema };
  const { log, launch } = launcherOf('present');
  const callers = await Promise.all(
    [1, 2, 3].map((version) => open(present, place, version, { share: false })),
  );
  const outcomes: Record<string, string> = {
    INSTANCE_VERSION: 'other version',
    INSTANCE_IN_DOUBT: 'in doubt',
  };
  const call = async (...versions: number[]): Promise<void> => {
    for (const version of versions) {
      span(log)('open', version);
      const end = span(log);
      const failed = ({ code }: { code: string }): string => outcomes[code] ?? code;
      end(String(await callers[version - 1]?.add(recordedId).then(() => 'answered', failed)), version);
    }
  };
  // The spec's callers learn at once that a session has ended. A real one may still ask that member a moment later, and is then
  // in doubt. So the span of the end includes the next call.
  const strike = async (
    child: ChildProcess,
    member: number,
    signal: NodeJS.Signals,
    during: number,
    after: number,
  ) => {
    const end = span(log);
    const { length } = await sharesIn(database);
    child.kill(signal);
    end('pause', member);
    await call(during);
    await eventually(() => sharesIn(database)).toHaveLength(length - 1);
    await call(after);
    end('end', member);
  };

  const first = await launch(place, 100);
  await callers[0]?.start(recordedId);
  await call(1);
  const second = await launch(place, 200);
  await call(2, 1);
  await strike(second, 200, 'SIGKILL', 1, 1);
  await launch(place, 210);
  await call(2);
  const third = await launch(place, 300);
  await call(3, 2, 1);
  first.kill('SIGTERM');
  await once(first, 'exit');
  await strike(third, 300, 'SIGSTOP', 3, 2);
  third.kill('SIGCONT');
  await call(3);

  const lines = readFileSync(log, 'utf8').trim().split('\n');
  const entries = lines.map((line) => JSON.parse(line) as Entry);
  expect(unexplained(entries), lines.join('\n')).toBeUndefined();
  const events = entries.map(({ event }) => event.join(' '));
  expect(events).toEqual(expect.arrayContaining(['unlock 100', 'other version 2', 'commit 301 3 5']));

  const withWrong = (text: string, ...wrong: Entry['event'][]) => {
    const at = events.indexOf(text);
    return unexplained(
      entries.toSpliced(at, 1, ...wrong.map((event) => ({ ...(entries[at] as Entry), event }))),
    );
  };
  expect(withWrong('unlock 100')).toEqual(['take', 200]);
  expect(withWrong('open 2', ['open', 1])).toEqual(['commit', 200, 2, 2]);
  expect(withWrong('other version 1', ['answered', 1])).toEqual(['answered', 1]);
});
