/** A program that changes between two runs on the same data never loses a stored value in silence. */
import { afterAll, expect, it } from 'vitest';
import { sized } from '../../bulk.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { Dice } from '../settings/dice.ts';
import { randomChange } from './changes.ts';
import { History } from './history.ts';
import type { Outcome } from './history.ts';
import { randomProgram, themes } from './program.ts';

const firstSeed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? sized(3, 20));
const seeds = Array.from({ length: count }, (_, position) => firstSeed + position);
const mostChanges = 4;
const outcomes: Record<Outcome, number> = { resumed: 0, refused: 0, warned: 0 };

useVirtualTime();

it.each(seeds)('a changed program resumes its data, is refused or warns (SEED=%i)', async (seed) => {
  const dice = new Dice(seed);
  const theme = dice.pick(themes);
  const first = randomProgram(theme, dice);
  const history = new History(first);
  if ((await history.begin()) === 'refused') return;
  for (let changes = 0; changes < mostChanges; changes += 1) {
    const outcome = await history.deploy(randomChange(history.program, theme, dice));
    outcomes[outcome] += 1;
    if (outcome === 'warned') return;
  }
  // This reads the cells that the changes have left unused. The manual promises no guard for a move out of a subfolder.
  const program = { ...first, folder: history.program.folder };
  if (history.program !== first) await history.deploy({ title: 'return to the first program', program });
});

afterAll(() => {
  console.log(`Outcomes of the changes: ${JSON.stringify(outcomes)}`);
  // A launcher that refused everything would lose nothing.
  expect(outcomes.resumed).toBeGreaterThanOrEqual(Math.floor(count / 10));
});
