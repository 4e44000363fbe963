/**
 * `make soak` runs the campaigns with fresh seeds for MINUTES. ONLY names some of them, or a family such as
 * `endurance`, with commas between. With SEED, each runs once and shows its output.
 */
import { campaignsIn, campaignsNamed } from './campaigns.ts';
import { runRound, soak } from './soak.ts';

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function numberIn(name: string, pattern: RegExp, expected: string): number | undefined {
  const text = process.env[name];
  if (text === undefined || text === '') return undefined;
  return pattern.test(text) ? Number(text) : refuse(`${name} must be ${expected}, not "${text}".`);
}

const minutes = numberIn('MINUTES', /^(?=.*[1-9])\d{1,4}(\.\d+)?$/u, 'above 0 and below 10000') ?? 10;
const seed = numberIn('SEED', /^\d{1,9}$/u, 'a whole number of at most nine digits');
const count = numberIn('COUNT', /^[1-9]\d*$/u, 'a whole number above 0');
const all = campaignsIn('.');
const names = all.map(({ name }) => name);
const chosen = (process.env['ONLY'] ? process.env['ONLY'].split(',') : names).flatMap((only) => {
  const found = campaignsNamed(only, all);
  return found.length > 0
    ? found
    : refuse(`There is no campaign "${only}". ONLY takes these names:\n  ${names.join('\n  ')}`);
});

const end = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => end.abort());

if (seed === undefined) {
  setTimeout(() => end.abort(), minutes * 60_000).unref();
  const options = { count, signal: end.signal, logs: 'tmp/soak', say: console.log };
  if (!(await soak(chosen, options))) process.exitCode = 1;
} else {
  for (const campaign of chosen) {
    if (campaign.needs !== undefined && !process.env[campaign.needs]) {
      console.error(`Not run: ${campaign.name} needs ${campaign.needs}.`);
      process.exitCode = 1;
      continue;
    }
    const round = { campaign, seed, count: count ?? campaign.count };
    if (end.signal.aborted || (await runRound(round, 1, end.signal)) !== 'passed') process.exitCode = 1;
  }
}
