import { expect, it } from 'vitest';
import { notesOf, reportOf, withSettings } from './specs.ts';
import type { Case } from './specs.ts';

const usual = {
  /** The step of the user. */
  step: 'meter := 1; x := 1',
  /** Its locals. */
  locals: 'got = 1',
  /** The statements with which the nested archetype answers a commit. */
  commit: 'x := 2',
  /** Its statements before it reads a request, and after each answer. */
  start: '',
  end: '',
  initial: '0',
  index: '',
  /** The macros of `x` in both processes, and of `meter`. */
  macro: '',
  userMacro: undefined as string | undefined,
  meterMacro: '',
  meterInitial: '0',
  /** The ids of the nested processes. */
  meters: '{1}',
};

/** The nested archetype 1 and the user 2 share `x`. The user also has `meter`. */
function sharing(changes: Partial<typeof usual>, options?: Case['options']): Case {
  const {
    step,
    locals,
    commit,
    start,
    end,
    initial,
    index,
    macro,
    userMacro = macro,
    meterMacro,
    meterInitial,
    meters,
  } = { ...usual, ...changes };
  const via = (subject: string, name: string): string => name && `mapping ${subject} via ${name}`;
  return {
    algorithm: `mapping macro Own { read { yield $variable } write { yield $value } }
      procedure Put(ref a, ref b) { put: a := 1; b := 1; return } procedure Look(ref c) variables old = c; { look: return }
      archetype AMeter(ref in, ref out, ref x${index}) variables seen = 0; {
        serve: while (TRUE) { ${start} with (request = in) {
          if (request.tpe = READ_REQ) { out := [tpe |-> READ_ACK, value |-> 0] }
          else if (request.tpe = WRITE_REQ) { out := [tpe |-> WRITE_ACK] }
          else if (request.tpe = PRECOMMIT_REQ) { out := [tpe |-> PRECOMMIT_ACK] }
          else if (request.tpe = COMMIT_REQ) { ${commit}; out := [tpe |-> COMMIT_ACK] }
          else { out := [tpe |-> ABORT_ACK] } }; ${end} } }
      archetype AUser(ref meter, ref x${index}) variables ${locals}; { use: ${step} }
      variables steps = NewNested({1}, 1), shared = ${initial};
      process (Meter \\in ${meters}) == instance AMeter(ref steps, ref steps, ref shared${index})
        mapping @1 via Nested mapping @2 via Nested ${via(`@3${index}`, macro)};
      process (User = 2) == instance AUser(${meterInitial}, ref shared${index}) ${via('@1', meterMacro)} ${via(`@2${index}`, userMacro)};`,
    options,
  };
}

async function doubtsOf(given: Case): Promise<readonly string[]> {
  return (await notesOf('no-answer', given)).filter((text) => text.includes('is bound to'));
}

const table = { index: '[_]', initial: '<<0, 0>>' };
const mailboxes = { index: '[_]', initial: 'NewMailboxes({1, 2, 3})', macro: 'TcpMailbox' };

it('the doubt names both places, the binding and the remedy, and fails a required coverage', async () => {
  expect(await doubtsOf(sharing({}))).toEqual([
    'AUser.use may wait for ever if AUser.meter is bound to the nested archetype AMeter, or to one that uses it. ' +
      'The step writes shared (Spec.tla:13:79), and locks it until COMMIT_ACK. ' +
      'But AMeter.serve writes it (Spec.tla:11:48), and may need that to answer. ' +
      'Use shared in another step than the nested resource',
  ]);
  // The procedure never runs.
  const failed = await reportOf(sharing({}, { requireCoverage: true, accept: ['never-ran'] }));
  expect(failed.message).toContain('Coverage is required, but a nested archetype may leave a request');
  const accepted = await reportOf(sharing({}, { requireCoverage: true, accept: ['never-ran', 'no-answer'] }));
  expect(accepted.result).toBe('ok');
});

it.each([
  ['both write a Persistent', { macro: 'Persistent' }],
  ['it reads what the commit writes', { step: 'meter := x' }],
  ['it reads what a later label writes', { step: 'meter := x', commit: 'skip', end: 'publish: x := 3' }],
  ['the nested archetype reads its variable in a later step', { commit: 'skip', end: 'look: seen := x' }],
  ['the nested archetype reads its variable before the request', { commit: 'skip', start: 'seen := x;' }],
  ['the host may start a second nested archetype that reads its variable', { commit: 'seen := x' }],
  ['it only reads the further parameter', { step: 'x := meter' }],
  ["the further parameter has a user's macro", { meterMacro: 'Own' }],
  ['the further parameter is a SharedVariable', { meterMacro: 'SharedVariable' }],
  ['the further parameter is an output', { meterMacro: 'OutputChannel', meterInitial: '<<>>' }],
  ['the further parameter is replicated', { meterMacro: 'Replicated' }],
  ['only it maps the variable via its own macro', { userMacro: 'Own' }],
  ['it is in a procedure', { step: 'call Put(ref meter, ref x)' }],
  ['its procedure starts with a read', { step: 'call Look(ref x); again: meter := 1; call Look(ref x)' }],
  ['it is the start of the archetype', { locals: 'got = meter, old = x', step: 'skip' }],
  [
    'its own macro hides that the elements have one lock',
    { ...table, userMacro: 'Own', step: 'meter := 1; x[2] := 1', commit: 'x[1] := 1' },
  ],
  ['both write an output', { macro: 'OutputChannel', initial: '<<>>' }],
  ['it reads a channel', { macro: 'Channel', initial: 'NewChannel(2)', step: 'meter := x' }],
  ['both read a replicated variable', { macro: 'Replicated', step: 'meter := x', commit: 'seen := x' }],
  ["both use a resource behind a user's macro", { macro: 'Own' }],
  [
    'both write elements of one variable, which has one lock',
    { ...table, step: 'meter := 1; x[2] := 1', commit: 'x[1] := 1' },
  ],
  ['both send to one mailbox', { ...mailboxes, step: 'meter := 1; x[self + 1] := 1', commit: 'x[3] := 1' }],
  ['it sends to an unknown mailbox', { ...mailboxes, step: 'x[meter + 2] := 1', commit: 'x[3] := 1' }],
])('a step is doubted if %s', async (_, changes) => {
  const doubts = (await doubtsOf(sharing(changes))).filter((text) => text.includes('locks it'));
  expect(doubts).toEqual([expect.stringContaining('if AUser.meter is bound to')]);
});

it.each([
  ['both only read the variable', { step: 'meter := x', commit: 'skip', end: 'look: seen := x' }],
  [
    'it only reads what two nested processes read',
    { step: 'meter := x', commit: 'seen := x', meters: '{1, 3}' },
  ],
  ['the nested archetype does not use the variable', { commit: 'skip' }],
  ['it uses no further parameter', { step: 'x := 1' }],
  ['it uses the two in separate steps', { step: 'meter := 1; later: x := 1' }],
  ['it uses the two in separate branches', { step: 'either { meter := 1 } or { x := 1 }' }],
  ['both read a clock', { macro: 'Clock', initial: 'NewClock(1)', step: 'meter := x', commit: 'seen := x' }],
  ['each writes its own element', { ...table, step: 'meter := 1; x[self] := 1', commit: 'x[self] := 1' }],
  [
    'they send to different mailboxes',
    { ...mailboxes, step: 'meter := 1; x[self] := 1', commit: 'x[3] := 1' },
  ],
])('a step is not doubted if %s', async (_, changes) => {
  expect(await doubtsOf(sharing(changes))).toEqual([]);
});

it('a parameter that the settings claim is no nested resource', async () => {
  const options = await withSettings('macros: { Own: SharedVariable }');
  expect(await doubtsOf(sharing({ meterMacro: 'Own' }, options))).toEqual([]);
});

it('the verdict names the resources that the host must not share further', async () => {
  expect(await notesOf('host', sharing({ step: 'meter := 1' }))).toContain(
    'Assumed: the host shares AMeter.x only as the spec does. ' +
      'If a step locks such a resource while it waits for the nested archetype AMeter, both may wait for ever',
  );
  expect((await notesOf('host', sharing({ commit: 'skip' }))).join()).not.toContain('the host shares');
});

/** The statements that answer `request`, with `commit` before COMMIT_ACK. */
function answering(commit: string, out = 'out'): string {
  return `if (request.tpe = READ_REQ) { ${out} := [tpe |-> READ_ACK, value |-> 0] }
    else if (request.tpe = WRITE_REQ) { ${out} := [tpe |-> WRITE_ACK] }
    else if (request.tpe = PRECOMMIT_REQ) { ${out} := [tpe |-> PRECOMMIT_ACK] }
    else if (request.tpe = COMMIT_REQ) { ${commit}; ${out} := [tpe |-> COMMIT_ACK] }
    else { ${out} := [tpe |-> ABORT_ACK] }`;
}

it("a parameter may be the nested resource even if the nested archetype's own state models it", async () => {
  const algorithm = `archetype AMeter(ref in, ref out, ref level, ref sold) {
      serve: while (TRUE) { with (request = in) { ${answering('level := 1; sold := 0')} } } }
    archetype AUser(ref meter, ref sold) { use: meter := 1; sold := 1 }
    variables steps = NewNested({1}, 1), state = 0, count = 0;
    process (Meter = 1) == instance AMeter(ref steps, ref steps, ref state, ref count)
      mapping @1 via Nested mapping @2 via Nested;
    process (User = 2) == instance AUser(ref state, ref count);`;
  expect(await doubtsOf({ algorithm })).toContainEqual(
    expect.stringMatching(/^AUser.use may wait for ever if AUser.meter .* writes count/),
  );
});

it('a nested archetype may use another one whose channels are in the same variable', async () => {
  const serving = (commit: string): string =>
    `serve: while (TRUE) { with (request = in[self]) { ${answering(commit, 'out[self]')} } }`;
  const channels = 'mapping @1[_] via Nested mapping @2[_] via Nested';
  const algorithm = `archetype AOuter(ref in[_], ref out[_], ref meter, ref sold) { ${serving('meter := 1; sold := 1')} }
    archetype AMeter(ref in[_], ref out[_], ref sold) { ${serving('sold := 0')} }
    variables steps = [id \\in {1, 2} |-> NewNested({1}, 1)], count = 0;
    process (Outer = 1) == instance AOuter(ref steps[_], ref steps[_], 0, ref count) ${channels};
    process (Meter = 2) == instance AMeter(ref steps[_], ref steps[_], ref count) ${channels};`;
  expect(await doubtsOf({ algorithm })).toEqual([
    expect.stringMatching(/^AOuter.serve may wait for ever if AOuter.meter is bound to .* AMeter/),
  ]);
});

it('a nested archetype may poll in the label that takes its requests', async () => {
  const algorithm = `archetype AMeter(ref in, ref out, ref busy) variables isPending = FALSE; {
      serve: while (TRUE) {
        if (isPending) { isPending := busy } else { with (request = in) { ${answering('isPending := TRUE')} } } } }
    archetype AWorker(ref busy, ref sold) { work: while (TRUE) { busy := FALSE; sold := 0 } }
    archetype AUser(ref meter, ref sold) { use: meter := 1; sold := 1 }
    variables steps = NewNested({1}, 1), isBusy = TRUE, count = 0;
    process (Meter = 1) == instance AMeter(ref steps, ref steps, ref isBusy) mapping @1 via Nested mapping @2 via Nested;
    process (Worker = 2) == instance AWorker(ref isBusy, ref count);
    process (User = 3) == instance AUser(0, ref count);`;
  expect(await doubtsOf({ algorithm })).toContainEqual(
    expect.stringMatching(/^AUser.use .* But AWorker.work writes it/),
  );
});

it('a helper with a single parameter is no user of the nested resource', async () => {
  expect(await doubtsOf(sharing({ commit: 'await x > 0', step: 'x := 1' }))).toEqual([]);
});

/** The nested archetype shares `busy` with a worker, which shares `filed` with a clerk. It does not have `sold` itself. */
function helped(commit: string, work: string, file = 'skip'): Case {
  return {
    algorithm: `archetype AMeter(ref in, ref out, ref busy) variables seen = FALSE; {
        serve: while (TRUE) { with (request = in) {
          if (request.tpe = READ_REQ) { out := [tpe |-> READ_ACK, value |-> 0] }
          else if (request.tpe = WRITE_REQ) { out := [tpe |-> WRITE_ACK] }
          else if (request.tpe = PRECOMMIT_REQ) { out := [tpe |-> PRECOMMIT_ACK] }
          else if (request.tpe = COMMIT_REQ) { ${commit} }
          else { out := [tpe |-> ABORT_ACK] } } };
        finish: ${commit.includes('goto') ? 'await ~busy;' : ''} out := [tpe |-> COMMIT_ACK]; goto serve }
      archetype AWorker(ref busy, ref filed, ref sold) { work: while (TRUE) { ${work}; busy := FALSE } }
      archetype AClerk(ref filed, ref sold) { file: ${file}; filed := TRUE }
      archetype AUser(ref meter, ref sold) { use: meter := 1; sold := 1 }
      variables steps = NewNested({1}, 1), isBusy = FALSE, isFiled = FALSE, count = 0;
      process (Meter = 1) == instance AMeter(ref steps, ref steps, ref isBusy) mapping @1 via Nested mapping @2 via Nested;
      process (Worker = 2) == instance AWorker(ref isBusy, ref isFiled, ref count);
      process (Clerk = 3) == instance AClerk(ref isFiled, ref count);
      process (User = 4) == instance AUser(0, ref count);`,
  };
}

const waitsForWorker = 'busy := TRUE; goto finish';

it.each([
  ['AWorker.work writes it', helped(waitsForWorker, 'sold := 0')],
  ['AWorker.work reads it', helped(waitsForWorker, 'await sold >= 0')],
  ['AClerk.file writes it', helped(waitsForWorker, 'await filed', 'sold := 0')],
  ['AWorker.work writes it', helped('await ~busy; out := [tpe |-> COMMIT_ACK]', 'sold := 0')],
])('a step is doubted if its lock may block a helper: %s', async (access, given) => {
  const doubts = (await doubtsOf(given)).filter((text) => text.startsWith('AUser.use'));
  expect(doubts).toEqual([
    expect.stringMatching(`But ${access} .*, and AMeter may wait for that. Use count in`),
  ]);
});

it.each([
  [
    'only compares its variable with each request',
    helped('seen := busy; out := [tpe |-> COMMIT_ACK]', 'sold := 0'),
  ],
  ['waits for a process that does not wait for it', helped(waitsForWorker, 'skip', 'sold := 0')],
])('a process is no helper if the nested archetype %s', async (_, given) => {
  expect((await doubtsOf(given)).filter((text) => text.startsWith('AUser.use'))).toEqual([]);
});

it('a helper may map the variable of the wait via its own macro', async () => {
  const { algorithm } = helped(waitsForWorker, 'sold := 0');
  const mapped = algorithm.replace('ref isFiled, ref count);', 'ref isFiled, ref count) mapping @1 via Own;');
  const macro = 'mapping macro Own { read { yield $variable } write { yield $value } }';
  expect(await doubtsOf({ algorithm: `${macro} ${mapped}` })).toContainEqual(
    expect.stringMatching(/^AUser.use .* But AWorker.work writes it/),
  );
});

it.each([
  ['has a guard', { commit: 'await x > 0' }, 1],
  ['polls', { commit: 'skip', end: 'poll: while (x = 0) { skip }' }, 1],
  ['reads once after each request', { commit: 'skip', end: 'look: seen := x' }, 0],
])(
  'a user that is its own helper is doubted only if the nested archetype waits: it %s',
  async (_, changes, count) => {
    const text =
      'AUser may wait for ever if AUser.meter is bound to the nested archetype AMeter, or to one that uses it. ' +
      'AMeter may need a step of AUser before it answers, while AUser waits for that answer or for its turn. ' +
      'Let AMeter answer without waiting for a process that uses it';
    const doubts = await doubtsOf(sharing({ ...changes, step: 'meter := 1; later: x := 1' }));
    expect(doubts).toEqual(Array<string>(count).fill(text));
  },
);
