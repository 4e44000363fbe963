import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { argumentsOf } from './campaigns.ts';
import type { Campaign } from './campaigns.ts';

export interface Round {
  readonly campaign: Campaign;
  readonly seed: number;
  readonly count: number | undefined;
}

type Outcome = 'passed' | 'FAILED' | 'cut short';

export interface SoakOptions {
  /** Replaces the count of each campaign. */
  readonly count?: number | undefined;
  /** Ends the soak, and the round that is running. */
  readonly signal: AbortSignal;
  /** The folder for the output of rounds that did not pass. */
  readonly logs: string;
  readonly say: (line: string) => void;
}

/** Runs rounds with fresh seeds until the signal. Returns true if a round passed and none failed. */
export async function soak(campaigns: readonly Campaign[], options: SoakOptions): Promise<boolean> {
  const { signal, logs, say } = options;
  const lacking = campaigns.filter(({ needs }) => needs !== undefined && !process.env[needs]);
  // A random order lets several short soaks reach every campaign.
  const waiting = campaigns
    .filter((campaign) => !lacking.includes(campaign))
    .map((campaign) => ({ campaign, rank: Math.random() }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ campaign }) => campaign);
  const ended: (Round & { outcome: Outcome; log: string })[] = [];
  mkdirSync(logs, { recursive: true });
  for (
    let campaign = waiting.shift();
    campaign !== undefined && !signal.aborted;
    campaign = waiting.shift()
  ) {
    const round = { campaign, seed: randomInt(1000, 100_000_000), count: options.count ?? campaign.count };
    const log = join(logs, `${campaign.name.replaceAll('/', '-')}-${round.seed}.log`);
    const began = performance.now();
    const output = openSync(log, 'w');
    const outcome = await runRound(round, output, signal).finally(() => closeSync(output));
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    say(`${outcome.padEnd(9)}  ${campaign.name}, seed ${round.seed}, ${seconds} s`);
    ended.push({ ...round, outcome, log });
    if (outcome === 'FAILED') say(readFileSync(log, 'utf8').trimEnd().split('\n').slice(-30).join('\n'));
    if (outcome === 'passed') rmSync(log);
    // A campaign that has failed would only bury its failure under more of the same.
    if (outcome !== 'FAILED') waiting.push(campaign);
  }

  const [passed = 0, failed = 0] = ['passed', 'FAILED'].map(
    (kind) => ended.filter(({ outcome }) => outcome === kind).length,
  );
  const finished = ended.filter(({ outcome }) => outcome !== 'cut short').map(({ campaign }) => campaign);
  const missed = campaigns.filter((campaign) => ![...finished, ...lacking].includes(campaign));
  say(`\nRounds: ${passed} passed, ${failed} failed.`);
  if (missed.length > 0) say(`No round finished in time: ${missed.map(({ name }) => name).join(', ')}.`);
  for (const { name, needs } of lacking) say(`Not run: ${name} needs ${needs}.`);
  for (const { campaign, seed, count, outcome, log } of ended.filter(({ outcome }) => outcome !== 'passed')) {
    say(`${outcome}: ${campaign.name}. Its output is in ${log}. To repeat it:`);
    say(`  make soak ONLY=${campaign.name} SEED=${seed}${count === undefined ? '' : ` COUNT=${count}`}`);
  }
  return passed > 0 && failed === 0;
}

/** Runs a campaign once. `output` is a file descriptor. */
export async function runRound(round: Round, output: number, signal: AbortSignal): Promise<Outcome> {
  // Tests that are cut short cannot remove their files. Those that fail may point to theirs.
  const folder = mkdtempSync(join(tmpdir(), 'soak-'));
  // Under root, PostgreSQL runs as another user.
  chmodSync(folder, 0o711);
  const env = {
    ...process.env,
    ...round.campaign.env,
    SEED: String(round.seed),
    COUNT: round.count?.toString(),
    TMPDIR: folder,
  };
  // A process group of its own lets us end the servers that the tests have started.
  const child = spawn(process.execPath, argumentsOf(round.campaign), {
    env,
    detached: true,
    stdio: ['ignore', output, output],
  });
  const endGroup = (): void => {
    try {
      process.kill(-(child.pid as number), 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  };
  signal.addEventListener('abort', endGroup);
  const [code] = (await once(child, 'exit')) as [number | null];
  signal.removeEventListener('abort', endGroup);
  endGroup();
  const outcome = code === 0 ? 'passed' : code === null && signal.aborted ? 'cut short' : 'FAILED';
  if (outcome !== 'FAILED') rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  return outcome;
}
