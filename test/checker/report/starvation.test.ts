import { expect, it } from 'vitest';
import { checkModel, prepareModel } from '../../../checker/index.ts';
import type { PreparedModel } from '../../../checker/index.ts';
import { textsOf } from '../session/client.ts';

async function notesOf(other: string, guard: string): Promise<string> {
  const body = `(* --algorithm Toy { variables done = FALSE, n = 0;
    process (Worker = 1) { work: await ${guard}; done := TRUE } ${other} } *)
    Ends == <>done`;
  const { value } = prepareModel(textsOf(body, 'SPECIFICATION Spec PROPERTY Ends'));
  return (await checkModel(value as PreparedModel)).report.notes.join('\n');
}

const spinner = 'fair process (Other = 2) { spin: while (TRUE) { n := 1 - n } }';

it.each(['', 'fair process (Other = 2) { once: n := 1 }', spinner])(
  'a liveness violation names the process without fairness, and the remedy: %s',
  async (other) => {
    expect(await notesOf(other, 'TRUE')).toMatch(
      /Worker\(1\) at work could take a step.*write `fair process`/u,
    );
  },
);

it.each(['FALSE', 'n = 1'])('a process that fairness would not move is not named: %s', async (guard) => {
  expect(await notesOf(spinner, guard)).not.toContain('fair process');
});
