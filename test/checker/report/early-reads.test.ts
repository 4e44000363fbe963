import { expect, it } from 'vitest';
import { reportOf } from './assumed/specs.ts';

const tla = String.raw;

/** The notes on the counterexample of a step that fails. */
async function notesOn(statement: string): Promise<readonly string[]> {
  const { result, noteDetails } = await reportOf({
    algorithm: tla`archetype A(ref owner, ref fd[_]) variables free, own = <<TRUE>>; { take: ${statement}; }
      variables holder = 0, down = <<FALSE>>;
      process (P = 1) == instance A(ref holder, ref down[_]) mapping down[_] via FailureDetector;`,
  });
  expect(result).toBe('error');
  return noteDetails.filter(({ kind }) => kind === 'counterexample').map(({ text }) => text);
}

it.each([
  tla`await owner = 0 \/ fd[owner]`,
  tla`await owner # 0 => fd[owner]`,
  tla`if (owner # 0 /\ fd[owner]) { free := TRUE }`,
  'free := IF owner = 0 THEN TRUE ELSE fd[owner]',
  'free := CASE owner = 0 -> TRUE [] OTHER -> ~fd[owner]',
])('says that the test does not protect the index in %s', async (statement) => {
  expect(await notesOn(statement)).toEqual([
    expect.stringMatching(/^The step reads fd\[owner\] .*if statement/),
  ]);
});

it.each([
  tla`await fd[owner] \/ owner = 0`,
  tla`await owner # 0 \/ own[owner]`,
  tla`free := (owner = 0 \/ fd[1]) /\ Head(<<>>)`,
])('says nothing of the kind for %s', async (statement) => {
  expect(await notesOn(statement)).toEqual([]);
});
